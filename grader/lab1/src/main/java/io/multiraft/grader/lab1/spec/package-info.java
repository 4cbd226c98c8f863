// SPDX-License-Identifier: Apache-2.0
/**
 * The executable specification of a Raft server, and the model-based tests that compare the code under test with it.
 * Start with {@link io.multiraft.grader.lab1.spec.RaftSpecification}.
 *
 * <p>{@code RaftStep} has a record for each kind of step, {@code RaftTestProfile} lists the kinds that a step of the lab
 * uses, {@code RaftStepGenerator} turns random numbers into records, {@code RaftModelTest} executes them, and {@code
 * RaftJudge} checks the server. The tests of the other labs have the same parts.
 *
 * <p>The optional steps have steps and rules of their own: {@code OptionalStepsModelTest} executes a {@code Script}. In
 * both tests, and in those that use a {@code ScriptedFollower}, the peers are {@code ScriptedRaftPeer}s.
 */
package io.multiraft.grader.lab1.spec;
