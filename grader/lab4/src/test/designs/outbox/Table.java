// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Keys;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/** A map that is stored in a {@link Folder} and cached in memory. A key is stored as its {@code toString}. */
final class Table<K extends Comparable<K>, V> {
    private final String path;
    private final Function<String, K> parseKey;
    private final Function<V, ByteString> encode;
    private final Function<ByteString, V> decode;
    private final NavigableMap<K, V> rows = new TreeMap<>();

    Table(String path, Function<String, K> parseKey, Function<V, ByteString> encode, Function<ByteString, V> decode) {
        this.path = path;
        this.parseKey = parseKey;
        this.encode = encode;
        this.decode = decode;
    }

    /** A table whose values are stored as text, too. */
    static <K extends Comparable<K>, V> Table<K, V> ofText(
            String path, Function<String, K> parseKey, Function<String, V> parseValue) {
        return new Table<>(
                path,
                parseKey,
                value -> Keys.ofText(value.toString()),
                bytes -> parseValue.apply(bytes.toStringUtf8()));
    }

    void reload(StateReader state) {
        rows.clear();
        new Folder(state, path)
                .forEach((key, value) -> rows.put(parseKey.apply(key.toStringUtf8()), decode.apply(value)));
    }

    NavigableMap<K, V> rows() {
        return Collections.unmodifiableNavigableMap(rows);
    }

    boolean has(K key) {
        return rows.containsKey(key);
    }

    /** Returns null if there is no such row. */
    V get(K key) {
        return rows.get(key);
    }

    void set(K key, V value, State state) {
        if (!value.equals(rows.put(key, value))) {
            new Folder(state, path).put(Keys.ofText(key.toString()), encode.apply(value));
        }
    }

    void remove(K key, State state) {
        if (rows.remove(key) != null) {
            new Folder(state, path).delete(Keys.ofText(key.toString()));
        }
    }
}
