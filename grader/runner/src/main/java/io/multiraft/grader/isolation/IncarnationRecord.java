// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.ByteString;

/** What a server received and sent between a boot and a crash. Another process uses it to repeat this incarnation. */
public final class IncarnationRecord {
    private final ByteString input;
    private final byte[] digest;

    IncarnationRecord(ByteString input, byte[] digest) {
        this.input = input;
        this.digest = digest;
    }

    /** Everything that the grader has passed to the server. */
    public ByteString input() {
        return input;
    }

    /** A digest of everything that the server has passed to the grader. */
    public byte[] digest() {
        return digest;
    }
}
