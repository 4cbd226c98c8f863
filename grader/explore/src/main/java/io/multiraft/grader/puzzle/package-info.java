// SPDX-License-Identifier: Apache-2.0
/** Faulty systems that students break with a run: their descriptions, their code, and the grading of answers. */
package io.multiraft.grader.puzzle;
