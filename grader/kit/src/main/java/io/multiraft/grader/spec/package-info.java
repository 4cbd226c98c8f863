// SPDX-License-Identifier: Apache-2.0
/**
 * Executable specifications, and model-based tests that compare the code under test with them. {@link
 * io.multiraft.grader.spec.RaftSpecification} describes a Raft server, {@link
 * io.multiraft.grader.spec.ServiceSpecification} the replicated store, {@link
 * io.multiraft.grader.spec.ClientSpecification} its client, and {@link io.multiraft.grader.spec.ShardSpecification} a
 * shard group. Start with one of them.
 *
 * <p>Each run of such a test is a random sequence of steps, in which the test plays everybody except the code under
 * test. For Raft, {@code RaftStep} has a record for each kind of step, {@code RaftTestProfile} lists the kinds that a
 * step of the lab uses, {@code RaftStepGenerator} turns random numbers into records, {@code RaftModelTest} executes
 * them, and {@code RaftJudge} checks the server. The other tests have the same parts.
 *
 * <p>Comments such as {@code 2B 14} refer to the rules in the handouts, here to rule 14 of step 2B.
 */
package io.multiraft.grader.spec;
