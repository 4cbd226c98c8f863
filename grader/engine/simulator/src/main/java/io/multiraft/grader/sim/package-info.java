// SPDX-License-Identifier: Apache-2.0
/**
 * The deterministic simulator. A single thread runs the nodes in virtual time, and a schedule injects faults into
 * nodes, disks, clocks and the network. The simulator does not know the labs: observers judge what happens in a run.
 */
package io.multiraft.grader.sim;
