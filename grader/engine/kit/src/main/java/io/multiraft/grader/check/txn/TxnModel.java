// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.Model;
import io.multiraft.grader.check.txn.Footprint.Read;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The whole store as one partition, with transactions as its operations: linearizability is then strict
 * serializability. A footprint includes the result, so the output says nothing.
 */
final class TxnModel implements Model<List<TxnModel.Value>, Footprint, Boolean> {
    /**
     * The value of a key.
     *
     * @param isUnread stands for all values that no appends can turn into one that a read mentions
     * @param mayBeExcluded whether appends can turn it into a value that a negated read mentions
     */
    record Value(Optional<ByteString> bytes, boolean isUnread, boolean mayBeExcluded) {
        static final Value UNREAD = new Value(Optional.empty(), true, false);
    }

    private static final class Key {
        final int index;
        final NavigableSet<ByteString> mentioned = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        final NavigableSet<ByteString> excluded = new TreeSet<>(mentioned.comparator());
        final Map<Optional<ByteString>, Value> values = new HashMap<>();

        Key(int index) {
            this.index = index;
        }

        Value valueOf(Optional<ByteString> value) {
            return values.computeIfAbsent(
                    value,
                    bytes -> bytes.isEmpty() || isPrefix(bytes, mentioned)
                            ? new Value(bytes, false, isPrefix(bytes, excluded))
                            : Value.UNREAD);
        }

        private static boolean isPrefix(Optional<ByteString> value, NavigableSet<ByteString> of) {
            ByteString bytes = value.orElse(ByteString.EMPTY);
            ByteString next = of.ceiling(bytes);
            return next != null && next.startsWith(bytes);
        }
    }

    private final Map<ByteString, Key> keys = new LinkedHashMap<>();

    /** A model for footprints that have these reads, and write only to their keys. */
    TxnModel(List<Read> reads) {
        for (Read read : reads) {
            Key key = keys.computeIfAbsent(read.key(), each -> new Key(keys.size()));
            key.mentioned.add(read.value().orElse(ByteString.EMPTY));
            if (read.isNegated()) {
                key.excluded.add(read.value().orElse(ByteString.EMPTY));
            }
        }
    }

    Set<ByteString> keys() {
        return keys.keySet();
    }

    @Override
    public List<Value> initial() {
        return keys.values().stream().map(key -> key.valueOf(Optional.empty())).toList();
    }

    @Override
    public Optional<List<Value>> step(List<Value> state, Footprint input, Optional<Boolean> output) {
        for (Read read : input.reads()) {
            Value value = state.get(keys.get(read.key()).index);
            boolean seesUnread = value.isUnread && !read.own().replaces();
            if (seesUnread ? !read.isNegated() : !read.holds(value.bytes)) {
                return Optional.empty();
            }
        }
        List<Value> next = new ArrayList<>(state);
        input.writes().forEach((name, write) -> {
            Key key = keys.get(name);
            Value old = state.get(key.index);
            next.set(key.index, old.isUnread && !write.replaces() ? old : key.valueOf(write.applyTo(old.bytes)));
        });
        return Optional.of(next);
    }

    @Override
    public boolean subsumes(List<Value> state, List<Value> other) {
        for (int i = 0; i < state.size(); i++) {
            if (other.get(i).isUnread
                    ? state.get(i).mayBeExcluded
                    : !state.get(i).equals(other.get(i))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean isReadOnly(Footprint input, Optional<Boolean> output) {
        return input.writes().isEmpty();
    }

    @Override
    public Object partition(Footprint input) {
        return "";
    }

    @Override
    public String describe(Footprint input, Optional<Boolean> output) {
        return input.toString();
    }

    @Override
    public String describe(List<Value> state) {
        return state.toString();
    }
}
