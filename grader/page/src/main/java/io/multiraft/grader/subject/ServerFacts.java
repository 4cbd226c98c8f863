// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.subject;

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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Follows the replicated state of one server, and says how each event changes it. */
public final class ServerFacts {
    /** A larger state is not shown. */
    private static final int MAX_RECORDS = 300;

    private static final int MAX_SESSIONS = 24;
    private static final int MAX_BUCKETS = 32;

    /** What an event has done. {@code kind} is that of a {@link Fact}, or {@code discard} if a lock's promise ends. */
    public record Change(String kind, String text) {}

    private final RunNames names;
    private Map<String, Fact> facts = Map.of();
    private Map<ByteString, ByteString> values = Map.of();
    private TxnFacts transactions;
    private boolean isKnown;

    public ServerFacts(RunNames names) {
        this.names = names;
        this.transactions = new TxnFacts(List.of(), names);
    }

    /** Calls code under test. Empty if that throws, for example because its step is not written yet. */
    public static <T> Optional<T> attempt(Supplier<T> call) {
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
    public List<Change> update(ShownState server, StatusReply buckets, boolean isReplaced) {
        Map<String, Fact> before = facts;
        TxnFacts locksBefore = transactions;
        boolean wasKnown = isKnown;
        Optional<List<Fact>> read = attempt(() -> read(server, buckets));
        isKnown = read.isPresent();
        facts = new LinkedHashMap<>();
        read.orElse(List.of()).forEach(fact -> facts.put(fact.id(), fact));
        if (!wasKnown || !isKnown) {
            return List.of();
        }
        List<Change> changes = new ArrayList<>(isReplaced ? List.of() : transactions.lockChanges(locksBefore, values));
        Predicate<Fact> isUntold = fact -> isReplaced || !fact.kind().equals("lock");
        facts.values().stream()
                .filter(isUntold.and(fact -> !fact.equals(before.get(fact.id()))))
                .forEach(fact -> changes.add(new Change(fact.kind(), Text.format("subject.stores", fact.text()))));
        before.values().stream()
                .filter(isUntold.and(
                        fact -> !facts.containsKey(fact.id()) && !fact.kind().equals("version")))
                .filter(fact -> scopesOf(buckets).contains(fact.bucket())) // a deleted bucket is told as a whole
                .forEach(fact -> changes.add(new Change(
                        fact.kind(), Text.format(isReplaced ? "subject.lacks" : "subject.removes", fact.text()))));
        return changes;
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
            values.forEach((key, value) -> all.add(
                    new Fact("value", Fact.idOfValue(key), bucketOf.applyAsInt(key), StoreFacts.describe(key, value))));
            transactions = new TxnFacts(records, names);
            all.addAll(transactions.facts(bucketOf));
        } else {
            all.addAll(ConfigFacts.read((ShownState.OfConfigs) server, facts));
        }
        for (int bucket : scopesOf(buckets)) {
            List<StoredRecord> sessions = attempt(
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
