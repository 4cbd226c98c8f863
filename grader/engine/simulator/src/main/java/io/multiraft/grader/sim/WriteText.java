// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** Describes a write in a trace: its durability, and for each keyspace which keys it puts and deletes. */
final class WriteText {
    /** Maximum number of keys that are shown for each kind of operation. */
    private static final int MAX_KEYS = 6;

    private final Describer describer;

    /** For each keyspace, the keys of each kind of operation, for example of {@code put}. */
    private final Map<String, Map<String, List<String>>> operationsByKeyspace = new LinkedHashMap<>();

    private WriteText(Describer describer) {
        this.describer = describer;
    }

    static String of(NodeEffect.Write write, Describer describer) {
        WriteText text = new WriteText(describer);
        write.batch().operations().forEach(text::add);
        StringJoiner keyspaces = new StringJoiner("; ");
        text.operationsByKeyspace.forEach((keyspace, keysByOperation) -> {
            StringJoiner operations = new StringJoiner(", ");
            keysByOperation.forEach((operation, keys) -> operations.add((operation + " " + abbreviate(keys)).strip()));
            keyspaces.add(keyspace + ": " + operations);
        });
        return write.durability().name().toLowerCase(Locale.ROOT) + " " + keyspaces;
    }

    private void add(WriteBatch.Operation operation) {
        switch (operation) {
            case WriteBatch.Put put -> add(put.keyspace(), "put", describer.key(put.key()));
            case WriteBatch.Delete delete -> add(delete.keyspace(), "delete", describer.key(delete.key()));
            case WriteBatch.DeleteRange range
            when range.from().isEmpty() && range.to().isEmpty() ->
                add(range.keyspace(), Text.english("sim.delete-all"), "");
            case WriteBatch.DeleteRange range ->
                add(range.keyspace(), Text.english("sim.delete-range"), describe(range));
            case WriteBatch.Replace replace -> add(replace.target(), Text.english("sim.replaced-by"), replace.source());
        }
    }

    private String describe(WriteBatch.DeleteRange range) {
        return "[" + keyOr("begin", range.from()) + ", " + keyOr("end", range.to()) + ")";
    }

    private String keyOr(String textIfEmpty, ByteString key) {
        return key.isEmpty() ? textIfEmpty : describer.key(key);
    }

    private void add(String keyspace, String operation, String key) {
        operationsByKeyspace
                .computeIfAbsent(keyspace, name -> new LinkedHashMap<>())
                .computeIfAbsent(operation, name -> new ArrayList<>())
                .add(key);
    }

    private static String abbreviate(List<String> keys) {
        return keys.size() <= MAX_KEYS
                ? String.join(" ", keys)
                : Text.english("sim.first-of-many", String.join(" ", keys.subList(0, MAX_KEYS)), keys.size());
    }
}
