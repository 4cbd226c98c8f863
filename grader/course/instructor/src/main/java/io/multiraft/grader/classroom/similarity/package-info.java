// SPDX-License-Identifier: Apache-2.0
/** Finds submissions that share code. */
package io.multiraft.grader.classroom.similarity;
