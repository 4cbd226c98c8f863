// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.subject;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.text.Text;
import io.multiraft.storage.StoredRecord;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Transactions: the locks, records and decisions in a state. The given code stores them, so their format is known. */
final class TxnFacts {
    /** The names that {@code TxnTables} gives its records, after any prefix of a bucket. */
    private static final Pattern TABLE = Pattern.compile("\0txn/\\w{16}/(lock/|record/|count)");

    private final RunNames names;
    private final Map<ByteString, Lock> locks = new LinkedHashMap<>();
    private final List<TxnRecord> records = new ArrayList<>();

    TxnFacts(List<StoredRecord> state, RunNames names) {
        this.names = names;
        for (StoredRecord each : state) {
            Matcher table = TABLE.matcher(each.key().toString(StandardCharsets.ISO_8859_1));
            String name = table.find() ? table.group(1) : "";
            if (name.equals("lock/")) {
                CommandText.parse(Lock.parser(), each.value())
                        .ifPresent(lock -> locks.put(each.key().substring(table.end()), lock));
            } else if (name.equals("record/")) {
                CommandText.parse(TxnRecord.parser(), each.value()).ifPresent(records::add);
            }
        }
    }

    static boolean isLockOrRecord(ByteString storedKey) {
        return TABLE.matcher(storedKey.toString(StandardCharsets.ISO_8859_1)).find();
    }

    /** {@code bucketOf} returns {@link Fact#NO_BUCKET} for all keys if the server has no buckets. */
    List<Fact> facts(ToIntFunction<ByteString> bucketOf) {
        List<Fact> facts = new ArrayList<>();
        locks.forEach((key, lock) -> facts.add(new Fact(
                "lock",
                "lock:" + RunNames.word(key),
                bucketOf.applyAsInt(key),
                Text.format("subject.lock", names.attempt(lock.getId()), purpose(key, lock)))));
        for (TxnRecord record : records) {
            int ofKey = bucketOf.applyAsInt(Iterables.getFirst(record.getKeysList(), ByteString.EMPTY));
            // only the primary keeps a record without keys
            int bucket = record.getKeysCount() > 0 || ofKey == Fact.NO_BUCKET
                    ? ofKey
                    : Iterables.getFirst(record.getBucketsList(), Fact.NO_BUCKET);
            String attempt = names.attempt(record.getId());
            String undecided = record.getBucketsList().indexOf(bucket) == 0 ? "primary" : "record";
            String text = Text.format(record.getCommitted() ? "subject.committed" : "subject.prepared", attempt);
            facts.add(new Fact(
                    record.getCommitted() ? "decision" : undecided, "record:" + bucket + ":" + attempt, bucket, text));
        }
        return facts;
    }

    private static String purpose(ByteString key, Lock lock) {
        String operation = !lock.getWrites() ? "get " : lock.hasValue() ? "put " : "delete ";
        return operation
                + RunNames.word(key)
                + (lock.getWrites() && lock.hasValue() ? " " + RunNames.quoted(lock.getValue()) : "");
    }

    /** What has happened to the locks since {@code before}. {@code values} are those of the present state. */
    List<ServerFacts.Change> lockChanges(TxnFacts before, Map<ByteString, ByteString> values) {
        List<ServerFacts.Change> changes = new ArrayList<>();
        before.locks.forEach((key, lock) -> {
            String owner = names.attempt(lock.getId());
            if (!locks.containsKey(key)) {
                boolean isDiscarded = lock.getWrites()
                        && names.keys().contains(key)
                        && !Objects.equals(values.get(key), lock.hasValue() ? lock.getValue() : null);
                changes.add(
                        isDiscarded
                                ? new ServerFacts.Change(
                                        "discard",
                                        Text.format("subject.discards", RunNames.word(key), owner, purpose(key, lock)))
                                : new ServerFacts.Change("lock", Text.format("subject.unlocks", RunNames.word(key))));
            } else if (locks.get(key).getId() != lock.getId()) {
                changes.add(new ServerFacts.Change(
                        "discard", Text.format("subject.overwrites-lock", owner, RunNames.word(key))));
            }
        });
        locks.forEach((key, lock) -> {
            if (!lock.equals(before.locks.get(key))) {
                changes.add(new ServerFacts.Change(
                        "lock", Text.format("subject.locks", RunNames.word(key), names.attempt(lock.getId()))));
            }
        });
        return changes;
    }
}
