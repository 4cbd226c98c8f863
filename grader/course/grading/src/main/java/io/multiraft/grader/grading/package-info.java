// SPDX-License-Identifier: Apache-2.0
/** Grades all that counts for an assignment: its tests, and the answers to its puzzles. */
package io.multiraft.grader.grading;
