// SPDX-License-Identifier: Apache-2.0
/** The nodes and wrappers that connect the key-value service with the simulator. */
package io.multiraft.grader.lab2.harness;
