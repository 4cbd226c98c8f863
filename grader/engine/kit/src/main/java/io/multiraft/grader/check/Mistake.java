// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.text.Text;

/**
 * The first wrong action of a run, if a test has noticed only its consequence.
 *
 * @param event the number of its event in the trace
 * @param facts the first sentence is the headline of the report
 */
public record Mistake(long event, Text facts) {}
