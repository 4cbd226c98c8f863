// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the parts of the Java library whose results differ between processes: the iteration order of some sets and
 * maps, and identity hash codes. {@link io.multiraft.grader.order.OrderRewriter} redirects the code under test to these
 * classes when it is loaded. See ADR 55.
 */
package io.multiraft.grader.order;
