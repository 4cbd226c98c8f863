// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.spec.TxnProfile;
import io.multiraft.grader.lab4.spec.TxnStep;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnOperation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The words in which the tests of transactions are written. The digit in a key is its bucket. */
final class TxnScripts {
    static final int MAX_VALUE = KvLimits.DEFAULT.maxValueBytes();
    static final int HALF_OF_ALL_READS = Transaction.MAX_BYTES / 2;

    private TxnScripts() {}

    static Transaction txn() {
        return Transaction.EMPTY;
    }

    static String bytes(int count) {
        return "v".repeat(count);
    }

    static TxnStep begin(Transaction transaction) {
        return new TxnStep.Begin(transaction, Mishap.NONE);
    }

    static TxnStep begin(Transaction transaction, Fate fate, int request) {
        return new TxnStep.Begin(transaction, new Mishap(fate, request));
    }

    static TxnStep plain(Operation operation, String key) {
        return new TxnStep.Command(operation, key);
    }

    /** The first sender that a mishap holds up goes on. */
    static TxnStep resume() {
        return new TxnStep.Resume(Pick.FIRST, 0);
    }

    /** The same, but only for so many {@code requests}. */
    static TxnStep advance(int requests) {
        return new TxnStep.Resume(Pick.FIRST, requests);
    }

    static TxnStep resumeSecond() {
        return new TxnStep.Resume(new Pick(1), 0);
    }

    static TxnStep restart(int bucket) {
        return new TxnStep.Restart(new Pick(bucket));
    }

    static TxnStep toggleOutage(int bucket) {
        return new TxnStep.Outage(new Pick(bucket));
    }

    static TxnStep recover(int bucket) {
        return new TxnStep.Recover(new Pick(bucket), Mishap.NONE);
    }

    static TxnStep recover(int bucket, Fate fate, int request) {
        return new TxnStep.Recover(new Pick(bucket), new Mishap(fate, request));
    }

    static List<TxnStep> exceeds(int limitBytes, Transaction transaction, Transaction... after) {
        return List.of(new TxnStep.Exceed(List.of(after), transaction, limitBytes));
    }

    static TxnStep minutes(int minutes) {
        return new TxnStep.PassMinutes(minutes);
    }

    /**
     * Keys that a text would confuse or split: all bytes, invalid UTF-8, equal hash codes, prefixes, and the longest keys.
     * Each group of similar keys lies in {@code bucket}.
     */
    static List<List<ByteString>> unusualKeys(int bucket) {
        String allBytes = IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());
        String longest = "k".repeat(KvLimits.DEFAULT.maxKeyBytes() - 4);
        return List.of(
                keysIn(bucket, "a;b,c|d:e/f g", allBytes),
                keysIn(bucket, "\376", "\377"),
                keysIn(bucket, "Aa", "BB", "aa"),
                keysIn(bucket, "", " ", "\0"),
                keysIn(bucket, longest + "1", longest + "2"));
    }

    /** Keys with these {@code endings}, after the first prefix of three digits that puts them all into {@code bucket}. */
    private static List<ByteString> keysIn(int bucket, String... endings) {
        for (int prefix = 100; prefix <= 999; prefix++) {
            List<ByteString> keys = new ArrayList<>();
            for (String ending : endings) {
                keys.add(ByteString.copyFrom(prefix + ending, StandardCharsets.ISO_8859_1));
            }
            if (keys.stream().allMatch(key -> Key2BucketID.of(key, TxnProfile.BUCKETS) == bucket)) {
                return keys;
            }
        }
        throw new IllegalStateException("no prefix puts all keys into bucket " + bucket);
    }

    /** Adds an append to each key. The values differ, and are no valid UTF-8. */
    static Transaction appendToEach(Transaction start, List<ByteString> keys) {
        Transaction all = start;
        for (ByteString key : keys) {
            ByteString value = ByteString.copyFrom(
                    new byte[] {-1, 0, (byte) all.operations().size(), ';'});
            all = all.with(TxnOperation.Kind.APPEND, key, Optional.of(value));
        }
        return all;
    }

    /** The transaction with the most buckets, for a store with {@link Transaction#MAX_OPERATIONS} buckets. */
    static Transaction widest() {
        return appendToEach(
                txn(),
                IntStream.range(0, Transaction.MAX_OPERATIONS)
                        .mapToObj(bucket -> TxnCommands.keyIn(bucket, Transaction.MAX_OPERATIONS))
                        .toList());
    }
}
