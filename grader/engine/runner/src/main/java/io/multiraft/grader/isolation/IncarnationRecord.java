// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.ByteString;

/**
 * What a server received and sent between a boot and a crash. Another process uses it to repeat this incarnation.
 *
 * @param input everything that the grader has passed to the server
 * @param digest a digest of everything that the server has passed to the grader
 */
public record IncarnationRecord(ByteString input, ByteString digest) {}
