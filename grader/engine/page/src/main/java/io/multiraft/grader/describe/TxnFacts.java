// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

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
public final class TxnFacts {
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

    public static boolean isLockOrRecord(ByteString storedKey) {
        return TABLE.matcher(storedKey.toString(StandardCharsets.ISO_8859_1)).find();
    }

    /** {@code bucketOf} returns {@link Fact#NO_BUCKET} for all keys if the server has no buckets. */
    List<Fact> facts(ToIntFunction<ByteString> bucketOf) {
        List<Fact> facts = new ArrayList<>();
        locks.forEach((key, lock) -> facts.add(new Fact(
                Fact.Kind.LOCK,
                "lock:" + names.key(key),
                bucketOf.applyAsInt(key),
                Text.format("describe.lock", names.attempt(lock.getId()), purpose(key, lock)))));
        for (TxnRecord record : records) {
            int ofKey = bucketOf.applyAsInt(Iterables.getFirst(record.getKeysList(), ByteString.EMPTY));
            // only the primary keeps a record without keys
            int bucket = record.getKeysCount() > 0 || ofKey == Fact.NO_BUCKET
                    ? ofKey
                    : Iterables.getFirst(record.getBucketsList(), Fact.NO_BUCKET);
            String attempt = names.attempt(record.getId());
            Fact.Kind undecided = record.getBucketsList().indexOf(bucket) == 0 ? Fact.Kind.PRIMARY : Fact.Kind.RECORD;
            String text = Text.format(record.getCommitted() ? "describe.committed" : "describe.prepared", attempt);
            facts.add(new Fact(
                    record.getCommitted() ? Fact.Kind.DECISION : undecided,
                    "record:" + bucket + ":" + attempt,
                    bucket,
                    text));
        }
        return facts;
    }

    private String purpose(ByteString key, Lock lock) {
        if (!lock.getWrites()) {
            return "get " + names.key(key);
        } else if (lock.hasValue()) {
            return "put " + names.key(key) + " " + RunNames.quoted(lock.getValue());
        }
        return "delete " + names.key(key);
    }

    /** What has happened to the locks since {@code before}. {@code values} are those of the present state. */
    List<Description> lockChanges(TxnFacts before, Map<ByteString, ByteString> values) {
        List<Description> changes = new ArrayList<>();
        for (ByteString key : before.locks.keySet()) {
            Lock old = before.locks.get(key);
            if (!locks.containsKey(key)) {
                changes.add(describeRelease(key, old, values.get(key)));
            } else if (locks.get(key).getId() != old.getId()) {
                String words = Text.format("describe.overwrites-lock", names.attempt(old.getId()), names.key(key));
                changes.add(new Description(MarkKind.DISCARD, words));
            }
        }
        for (ByteString key : locks.keySet()) {
            Lock lock = locks.get(key);
            if (!lock.equals(before.locks.get(key))) {
                String words = Text.format("describe.locks", names.key(key), names.attempt(lock.getId()));
                changes.add(new Description(MarkKind.LOCK, words));
            }
        }
        return changes;
    }

    /** {@code value} is the one that the key has now; null if it has none. */
    private Description describeRelease(ByteString key, Lock lock, ByteString value) {
        ByteString prepared = lock.hasValue() ? lock.getValue() : null;
        if (lock.getWrites() && names.keys().contains(key) && !Objects.equals(value, prepared)) {
            String owner = names.attempt(lock.getId());
            return new Description(
                    MarkKind.DISCARD, Text.format("describe.discards", names.key(key), owner, purpose(key, lock)));
        }
        return new Description(MarkKind.LOCK, Text.format("describe.unlocks", names.key(key)));
    }
}
