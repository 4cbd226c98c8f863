// SPDX-License-Identifier: Apache-2.0
/**
 * The page on which one watches and disturbs the servers of {@code ./lab cluster up}. {@link
 * io.multiraft.grader.clusterpage.ClusterPage} is the entry point.
 */
package io.multiraft.grader.clusterpage;
