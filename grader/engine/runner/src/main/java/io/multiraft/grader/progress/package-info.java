// SPDX-License-Identifier: Apache-2.0
/** What a student has achieved so far, and which failure to fix next. */
package io.multiraft.grader.progress;
