// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.StateReader;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Follows the replicated state of one server, and says how each event changes it. */
public final class ServerFacts {
    /** A larger state is not shown. */
    private static final int MAX_RECORDS = 300;

    private static final int MAX_SESSIONS = 24;
    private static final int MAX_BUCKETS = 32;

    private final RunNames names;
    private Map<String, Fact> facts = Map.of();
    private Map<ByteString, StoreFacts.Value> decoded = Map.of();
    private Map<ByteString, ByteString> values = Map.of();
    private TxnFacts transactions;
    private boolean isKnown;
    private boolean isTooLarge;

    /** The records of the store, and how many keys were looked for in them. */
    private List<StoredRecord> records = List.of();

    private int keyCount;
    private List<Fact> factsOfValues = List.of();

    /** The store before the last {@link #update}; empty unless it was known both before and after it. */
    private Optional<Store> earlier = Optional.empty();

    private record Store(List<StoredRecord> records, Map<ByteString, ByteString> values) {}

    public ServerFacts(RunNames names) {
        this.names = names;
        this.transactions = new TxnFacts(List.of(), names);
    }

    /** Empty if the call throws, for example because its step is not written yet. */
    public static <T> Optional<T> callCodeUnderTest(Supplier<T> call) {
        try {
            return Optional.ofNullable(call.get());
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            return Optional.empty();
        }
    }

    /** Empty if the state cannot be read. */
    public Optional<List<Fact>> current() {
        return isKnown ? Optional.of(List.copyOf(facts.values())) : Optional.empty();
    }

    /** Whether the last reading has failed because the state is too large. */
    public boolean isTooLarge() {
        return isTooLarge;
    }

    /** The state may have changed unseen, so the next {@link #update} describes no changes. */
    public void forget() {
        isKnown = false;
    }

    /** Whether the last {@link #update} has found another value of {@code key}; empty if that is not known. */
    public Optional<Boolean> hasChanged(ByteString key) {
        return earlier.flatMap(old -> old.records.equals(records)
                ? Optional.of(false)
                : Optional.of(!Objects.equals(old.values.get(key), values.get(key)))
                        .filter(differs -> differs || values.containsKey(key)));
    }

    /** Whether {@code write} stores the record that {@code key} has now. The service may put a prefix before its key. */
    public boolean isWrittenBy(ByteString key, WriteBatch.Put write) {
        return Optional.ofNullable(decoded.get(key))
                .flatMap(StoreFacts.Value::source)
                .filter(stored -> write.keyspace().equals(StateMachine.KEYSPACE)
                        && write.key().endsWith(stored.key())
                        && write.value().equals(stored.value()))
                .isPresent();
    }

    /**
     * Reads the state again, and returns what has changed.
     *
     * @param buckets the status of a server of lab 4; otherwise the default instance
     * @param isReplaced whether data has come or gone as a whole, with a restart, a snapshot, a bucket or several
     *     entries
     */
    public List<Description> update(ShownState server, StatusReply buckets, boolean isReplaced) {
        Map<String, Fact> before = facts;
        TxnFacts locksBefore = transactions;
        boolean wasKnown = isKnown;
        Store store = new Store(records, values);
        Optional<List<Fact>> read = callCodeUnderTest(() -> read(server, buckets));
        isKnown = read.isPresent();
        earlier = wasKnown && isKnown ? Optional.of(store) : Optional.empty();
        facts = new LinkedHashMap<>();
        read.orElse(List.of()).forEach(fact -> facts.put(fact.id(), fact));
        if (!wasKnown || !isKnown) {
            return List.of();
        }
        List<Description> changes = new ArrayList<>();
        if (!isReplaced) {
            changes.addAll(transactions.lockChanges(locksBefore, values));
        }
        for (Fact fact : facts.values()) {
            if (!fact.equals(before.get(fact.id())) && (isReplaced || fact.kind() != Fact.Kind.LOCK)) {
                changes.add(new Description(fact.kind().mark, Text.format("describe.stores", fact.text())));
            }
        }
        for (Fact fact : before.values()) {
            if (isRemoved(fact, buckets) && (isReplaced || fact.kind() != Fact.Kind.LOCK)) {
                String words = Text.format(isReplaced ? "describe.lacks" : "describe.removes", fact.text());
                changes.add(new Description(fact.kind().mark, words));
            }
        }
        return changes;
    }

    /** An old version is only no longer read, and a deleted bucket is described as a whole. */
    private boolean isRemoved(Fact old, StatusReply buckets) {
        return !facts.containsKey(old.id())
                && old.kind() != Fact.Kind.VERSION
                && scopesOf(buckets).contains(old.bucket());
    }

    /** Null if the state is too large. */
    private List<Fact> read(ShownState server, StatusReply buckets) {
        isTooLarge = false;
        StateReader state = server.state().get();
        List<Fact> all = new ArrayList<>();
        int count = buckets.getBucketCount();
        if (server instanceof ShownState.OfStore store) {
            List<StoredRecord> stored = first(MAX_RECORDS + 1, state.scan(ByteString.EMPTY, ByteString.EMPTY));
            isTooLarge = stored.size() > MAX_RECORDS || buckets.getBucketsCount() > MAX_BUCKETS;
            if (isTooLarge) {
                return null;
            }
            ToIntFunction<ByteString> bucketOf = key -> count > 0 ? Key2BucketID.of(key, count) : Fact.NO_BUCKET;
            if (!stored.equals(records) || keyCount != names.keys().size()) { // decoding is slow
                decoded = new StoreFacts(store, stored, names).values(buckets.getGid() != 0);
                values = Maps.transformValues(decoded, StoreFacts.Value::bytes);
                transactions = new TxnFacts(stored, names);
                factsOfValues = decoded.entrySet().stream()
                        .map(value -> new Fact(
                                Fact.Kind.VALUE,
                                Fact.idOfValue(names.key(value.getKey())),
                                bucketOf.applyAsInt(value.getKey()),
                                describe(value.getKey(), value.getValue())))
                        .toList();
                records = stored;
                keyCount = names.keys().size();
            }
            all.addAll(factsOfValues);
            all.addAll(transactions.facts(bucketOf));
        } else {
            all.addAll(ConfigFacts.read((ShownState.OfConfigs) server, facts));
        }
        for (int bucket : scopesOf(buckets)) {
            List<StoredRecord> sessions = callCodeUnderTest(
                            () -> first(MAX_SESSIONS + 1, state.sessions(Math.max(0, bucket), ByteString.EMPTY)))
                    .orElse(List.of());
            isTooLarge = sessions.size() > MAX_SESSIONS;
            if (isTooLarge) {
                return null;
            }
            sessions.stream()
                    .flatMap(session -> SessionFacts.of(session, bucket, names).stream())
                    .sorted(Comparator.comparing(Fact::text))
                    .forEach(all::add);
        }
        return all;
    }

    private String describe(ByteString key, StoreFacts.Value value) {
        String words = names.keyWithValue(key, value.bytes());
        return value.isStored() ? words : Text.format("describe.as-read", words);
    }

    private static List<Integer> scopesOf(StatusReply buckets) {
        return buckets.getBucketCount() > 0
                ? Lists.transform(buckets.getBucketsList(), BucketState::getBucket)
                : List.of(Fact.NO_BUCKET);
    }

    private static List<StoredRecord> first(int count, Cursor records) {
        try (records) {
            return ImmutableList.copyOf(Iterators.limit(records, count));
        }
    }
}
