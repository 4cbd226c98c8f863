// SPDX-License-Identifier: Apache-2.0
/**
 * Oracles that check the safety properties of Raft at every event. They observe messages, applied commands and the
 * storage that survives a crash. They do not rely on what a node says about its own state.
 */
package io.multiraft.grader.check.raft;
