// SPDX-License-Identifier: Apache-2.0
/** The page of {@code explore} and of the puzzles. */
package io.multiraft.grader.explorepage;
