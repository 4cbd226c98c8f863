// SPDX-License-Identifier: Apache-2.0
/** The nodes and wrappers that connect Raft with the simulator. */
package io.multiraft.grader.lab1.harness;
