// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab3.harness;

import com.google.protobuf.ByteString;

/**
 * Replies of a config server to queries of the harness, taken after it has applied an entry or installed a snapshot.
 *
 * @param index the index of the last applied entry
 * @param latestReply reply to a query for the latest version
 * @param pastVersion a randomly chosen existing version that was also queried, or -1 if there was no such query; all
 *     servers choose the same version at the same index
 * @param pastReply reply to the query for that version; empty if there was none
 */
public record ConfigSample(long index, ByteString latestReply, long pastVersion, ByteString pastReply) {}
