// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.SimRandom;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Hashes over the commands that a server has applied. If two servers have equal hashes at an index, they have applied
 * the same commands up to this index.
 *
 * @param commands the hash over all commands
 * @param slots the hash over the commands in the slots of the {@link RaftHarness} state machine, see {@link #ofSlots}
 */
public record StateHash(long commands, long slots) {

    /** Hash before the first command. */
    public static final long INITIAL = 0;

    /** Number of slots in the state machine of {@link RaftHarness}. Each can hold one command. */
    public static final int SLOTS = 64;

    /** Returns the hash that follows {@code previousHash} when {@code command} is applied at {@code index}. */
    public static long next(long previousHash, long index, ByteString command) {
        long hash = SimRandom.mix(previousHash, index);
        byte[] bytes = command.toByteArray();
        long word = bytes.length;
        int i = 0;
        // four bytes at a time give the same result, but do not wait for each other
        for (; i < bytes.length - 3; i += 4) {
            int four = bytes[i] * (31 * 31 * 31) + bytes[i + 1] * (31 * 31) + bytes[i + 2] * 31 + bytes[i + 3];
            word = word * (31 * 31 * 31 * 31) + four;
        }
        for (; i < bytes.length; i++) {
            word = word * 31 + bytes[i];
        }
        return SimRandom.mix(hash, word);
    }

    /**
     * Returns a hash over the commands in the slots; {@code slots} returns the command in the slot with a given number.
     */
    public static long ofSlots(IntFunction<Optional<ByteString>> slots) {
        long hash = INITIAL;
        for (int slot = 0; slot < SLOTS; slot++) {
            Optional<ByteString> command = slots.apply(slot);
            if (command.isPresent()) {
                hash = next(hash, slot, command.get());
            }
        }
        return hash;
    }
}
