// SPDX-License-Identifier: Apache-2.0
/** The nodes and wrappers that connect the config server with the simulator. */
package io.multiraft.grader.lab3.harness;
