// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a server from working with others if it has lost its data directory, or was given the wrong one. Raft assumes
 * that neither happens. {@link io.multiraft.host.membership.Membership} is the place to start reading; ADR 19 contains
 * the safety argument.
 */
package io.multiraft.host.membership;
