// SPDX-License-Identifier: Apache-2.0
/** The nodes and wrappers that connect the sharded service with the simulator. */
package io.multiraft.grader.lab4.harness;
