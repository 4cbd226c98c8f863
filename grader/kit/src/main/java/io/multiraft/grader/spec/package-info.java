// SPDX-License-Identifier: Apache-2.0
/**
 * What the model-based tests of all labs share. Such a test compares the code under test with an executable
 * specification, which is in the package {@code spec} of its lab, such as {@code io.multiraft.grader.lab1.spec}.
 *
 * <p>Each run is a random sequence of steps, in which the test plays everybody except the code under test. Comments
 * such as {@code 2B 14} refer to the rules in the handouts, here to rule 14 of step 2B.
 */
package io.multiraft.grader.spec;
