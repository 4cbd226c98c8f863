// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

/** What a server received and sent between a boot and a crash. Another process uses it to repeat this incarnation. */
public final class IncarnationRecord {
    private final byte[] input;
    private final byte[] digest;

    IncarnationRecord(byte[] input, byte[] digest) {
        this.input = input;
        this.digest = digest;
    }

    /** Everything that the grader has passed to the server. */
    public byte[] input() {
        return input;
    }

    /** A digest of everything that the server has passed to the grader. */
    public byte[] digest() {
        return digest;
    }
}
