// SPDX-License-Identifier: Apache-2.0
/**
 * The executable specification of a shard group, and the model-based tests of lab 4. Start with {@link
 * io.multiraft.grader.lab4.spec.ShardSpecification}.
 */
package io.multiraft.grader.lab4.spec;
