// SPDX-License-Identifier: Apache-2.0
/**
 * The executable specifications of lab 2, and their model-based tests. Start with {@link
 * io.multiraft.grader.lab2.spec.ServiceSpecification} for the replicated store, or with {@link
 * io.multiraft.grader.lab2.spec.ClientSpecification} for its client.
 */
package io.multiraft.grader.lab2.spec;
