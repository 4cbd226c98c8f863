// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.grader.text.Text;
import io.multiraft.service.StateReader;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private Map<ByteString, ByteString> values = Map.of();
    private TxnFacts transactions;
    private boolean isKnown;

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
        Optional<List<Fact>> read = callCodeUnderTest(() -> read(server, buckets));
        isKnown = read.isPresent();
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
        StateReader state = server.state().get();
        List<Fact> all = new ArrayList<>();
        int count = buckets.getBucketCount();
        if (server instanceof ShownState.OfStore store) {
            List<StoredRecord> records = first(MAX_RECORDS + 1, state.scan(ByteString.EMPTY, ByteString.EMPTY));
            if (records.size() > MAX_RECORDS || buckets.getBucketsCount() > MAX_BUCKETS) {
                return null;
            }
            ToIntFunction<ByteString> bucketOf = key -> count > 0 ? Key2BucketID.of(key, count) : Fact.NO_BUCKET;
            values = new StoreFacts(store, records, names).values(buckets.getGid() != 0);
            values.forEach((key, value) -> all.add(new Fact(
                    Fact.Kind.VALUE, Fact.idOfValue(key), bucketOf.applyAsInt(key), StoreFacts.describe(key, value))));
            transactions = new TxnFacts(records, names);
            all.addAll(transactions.facts(bucketOf));
        } else {
            all.addAll(ConfigFacts.read((ShownState.OfConfigs) server, facts));
        }
        for (int bucket : scopesOf(buckets)) {
            List<StoredRecord> sessions = callCodeUnderTest(
                            () -> first(MAX_SESSIONS + 1, state.sessions(Math.max(0, bucket), ByteString.EMPTY)))
                    .orElse(List.of());
            if (sessions.size() > MAX_SESSIONS) {
                return null;
            }
            sessions.stream()
                    .flatMap(session -> SessionFacts.of(session, bucket, names).stream())
                    .sorted(Comparator.comparing(Fact::text))
                    .forEach(all::add);
        }
        return all;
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
