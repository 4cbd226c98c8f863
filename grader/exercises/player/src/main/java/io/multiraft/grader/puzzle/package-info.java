// SPDX-License-Identifier: Apache-2.0
/** Puzzles, which are faulty systems that students break with a run: their descriptions, and the grading of answers. */
package io.multiraft.grader.puzzle;
