// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * A damaged or missing file of a data directory.
 *
 * @param problem names the file, and says what is wrong with it
 * @param losesKeys false if only values are lost, so that all keys are still known
 * @param ranges the ranges that contain the lost keys, without their keyspaces; empty if they are not known
 */
public record Damage(String problem, boolean losesKeys, List<Span> ranges) {
    /** The keys from {@code first} to {@code last}, which may belong to different keyspaces. */
    public record Span(ByteString first, ByteString last) {}

    static Damage ofValues(String problem) {
        return new Damage(problem, false, List.of());
    }

    static Damage ofWrites(String problem) {
        return new Damage(problem, true, List.of());
    }
}
