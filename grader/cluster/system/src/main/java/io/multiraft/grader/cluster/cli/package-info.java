// SPDX-License-Identifier: Apache-2.0
/** The commands that run the system on real disks and sockets: servers, clusters, clients and load tests. */
package io.multiraft.grader.cluster.cli;
