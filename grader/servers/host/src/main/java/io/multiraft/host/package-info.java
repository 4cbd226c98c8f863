// SPDX-License-Identifier: Apache-2.0
/**
 * Runs nodes with a real network, disk and clock. A {@link io.multiraft.host.Host} runs one node; the node's code is
 * the same that runs in the simulator.
 *
 * <p>Each node has a single thread, which is both the node's event loop and Netty's. See {@code docs/host.md}.
 */
package io.multiraft.host;
