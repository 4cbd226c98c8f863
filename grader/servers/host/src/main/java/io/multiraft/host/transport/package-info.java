// SPDX-License-Identifier: Apache-2.0
/**
 * Sends messages between real nodes. Each node opens one gRPC stream to each peer, and reopens it when it breaks. The
 * {@code Frame}s of the stream contain the node's requests and the peer's replies as {@code Item}s. Any other gRPC
 * client can call the unary methods of a node's services.
 *
 * <p>Everything runs on the node's event loop, unless a method says otherwise. Send queues are bounded: when a queue is
 * full, further messages are dropped, because nodes must tolerate lost messages anyway.
 */
package io.multiraft.host.transport;
