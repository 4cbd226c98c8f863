// SPDX-License-Identifier: Apache-2.0
/**
 * Runs servers, clusters, clients and load tests outside the simulator, for the command line. Nothing here injects
 * faults; the package {@code live} does that.
 */
package io.multiraft.grader.cluster;
