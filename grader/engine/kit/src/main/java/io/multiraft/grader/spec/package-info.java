// SPDX-License-Identifier: Apache-2.0
/**
 * What the model-based tests of all labs share. Such a test compares the code under test with an executable
 * specification, which is in the package {@code spec} of its lab, such as {@code io.multiraft.grader.lab1.spec}.
 *
 * <p>Each run is a random sequence of steps, in which the test plays everybody except the code under test.
 *
 * <h2>Terms for the input of a test</h2>
 *
 * <p>The input of one execution is a list of steps and a situation ({@link io.multiraft.grader.spec.TestInput}).
 *
 * <dl>
 *   <dt>step
 *   <dd>One action of the test, such as "a client sends a Put" or "n1 restarts". A step of a lab is something else, and
 *       is written with its name, as in "step 2B".
 *   <dt>situation
 *   <dd>The values that are fixed during an execution, such as the size of the group. Each belongs to a
 *       <em>dimension</em>, which lists the possible values ({@link io.multiraft.grader.campaign.Dimensions}).
 * </dl>
 *
 * <p>The steps are drawn at random, or they are written out:
 *
 * <dl>
 *   <dt>case
 *   <dd>A fixed list of steps, for something that random steps reach too seldom ({@link io.multiraft.grader.spec.Cases}).
 *   <dt>example
 *   <dd>A fixed list of steps that runs only after a failure. If it shows the same bug, it is reported instead, because
 *       it also shows the harm to clients.
 * </dl>
 *
 * <p>Students write their code piece by piece, so two things limit which steps may occur:
 *
 * <dl>
 *   <dt>profile
 *   <dd>What the code must handle when a step of a lab is finished. For example, servers restart from step 2C on.
 *   <dt>stage
 *   <dd>The part of a profile that the code must handle after one task of the handout.
 * </dl>
 */
package io.multiraft.grader.spec;
