// SPDX-License-Identifier: Apache-2.0
/** The descriptions of puzzles: faulty systems that students break with a run. */
package io.multiraft.grader.puzzle;
