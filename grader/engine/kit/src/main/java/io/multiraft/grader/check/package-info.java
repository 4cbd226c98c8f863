// SPDX-License-Identifier: Apache-2.0
/** The properties that the grader checks, and their violations. */
package io.multiraft.grader.check;
