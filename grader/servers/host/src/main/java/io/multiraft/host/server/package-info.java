// SPDX-License-Identifier: Apache-2.0
/**
 * Servers and clients of the real system. A {@link io.multiraft.host.server.Server} runs a node with its data directory
 * and its port; each lab describes its servers by a {@link io.multiraft.host.server.ServerDefinition}. A
 * {@link io.multiraft.host.server.ClientHost} lets a program use clients.
 */
package io.multiraft.host.server;
