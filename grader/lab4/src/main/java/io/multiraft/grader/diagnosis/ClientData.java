// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.StoredRecord;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The keys and values that commands and chunks have carried. They are recognised in a record whose key ends with the
 * client's key, and whose value ends with the client's value. Data in another layout is not followed.
 */
final class ClientData {
    /** A key of a client with its value. */
    record Item(ByteString key, ByteString value) {
        Text keyText() {
            return FieldText.describe(key);
        }
    }

    private final SetMultimap<ByteString, ByteString> values = HashMultimap.create();
    private final NavigableSet<Integer> keyLengths = new TreeSet<>();
    private final Set<ByteString> erasedKeys = new HashSet<>();
    private boolean hasRecognised;

    void add(KvCommand command) {
        if (command.getOperation() == Operation.GET) {
            return;
        }
        add(command.getKey(), command.getValue());
        if (command.getOperation() == Operation.DELETE || command.getValue().isEmpty()) {
            erasedKeys.add(command.getKey());
        }
    }

    void add(ByteString key, ByteString value) {
        if (!value.isEmpty()) {
            values.put(key, value);
            keyLengths.add(key.size());
        }
    }

    /** Whether a client has asked to delete the key, or to empty its value. */
    boolean mayBeErased(ByteString key) {
        return erasedKeys.contains(key);
    }

    /** Whether the code under test has ever stored data in the layout that this class recognises. */
    boolean isLayoutKnown() {
        return hasRecognised;
    }

    Optional<Item> recognise(StoredRecord record) {
        int size = record.key().size();
        for (int length : keyLengths.headSet(size, true).descendingSet()) {
            ByteString key = record.key().substring(size - length);
            if (values.containsEntry(key, record.value())
                    || values.get(key).stream().anyMatch(record.value()::endsWith)) {
                hasRecognised = true;
                return Optional.of(new Item(key, record.value()));
            }
        }
        return Optional.empty();
    }
}
