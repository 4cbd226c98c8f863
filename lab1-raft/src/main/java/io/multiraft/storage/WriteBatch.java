// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An atomic change of one or more keyspaces. Immutable.
 *
 * @param operations applied in this order, all or none
 */
public record WriteBatch(List<Operation> operations) {

    public WriteBatch {
        operations = List.copyOf(operations);
    }

    /** One operation of a batch. */
    public sealed interface Operation permits Put, Delete, DeleteRange, Replace {}

    /** Sets the value of {@code key}. */
    public record Put(String keyspace, ByteString key, ByteString value) implements Operation {
        public Put {
            requireValidName(keyspace);
        }
    }

    /** Removes {@code key}, if it exists. */
    public record Delete(String keyspace, ByteString key) implements Operation {
        public Delete {
            requireValidName(keyspace);
        }
    }

    /** Removes the keys from {@code from} (inclusive) to {@code to} (exclusive; empty for the end of the keyspace). */
    public record DeleteRange(String keyspace, ByteString from, ByteString to) implements Operation {
        public DeleteRange {
            requireValidName(keyspace);
        }
    }

    /**
     * Replaces the content of {@code target} by that of {@code source}, which is empty afterwards. The cost does not
     * depend on the size; the old content is deleted in the background.
     */
    public record Replace(String target, String source) implements Operation {
        public Replace {
            requireValidName(target);
            requireValidName(source);
        }
    }

    private static void requireValidName(String keyspace) {
        if (keyspace.length() > Storage.MAX_KEYSPACE_NAME_LENGTH) {
            throw new IllegalArgumentException("the name of a keyspace has " + keyspace.length()
                    + " characters; at most " + Storage.MAX_KEYSPACE_NAME_LENGTH + " are allowed");
        }
    }

    /** A builder for a batch. */
    public static Builder builder() {
        return new Builder();
    }

    /** A batch with a single {@link Put}. */
    public static WriteBatch put(String keyspace, ByteString key, ByteString value) {
        return new WriteBatch(List.of(new Put(keyspace, key, Objects.requireNonNull(value, "value"))));
    }

    /** Builds a batch. */
    public static final class Builder {
        private final List<Operation> operations = new ArrayList<>();

        private Builder() {}

        /** Adds a {@link Put}. */
        public Builder put(String keyspace, ByteString key, ByteString value) {
            return add(new Put(keyspace, key, Objects.requireNonNull(value, "value")));
        }

        /** Adds a {@link Delete}. */
        public Builder delete(String keyspace, ByteString key) {
            return add(new Delete(keyspace, key));
        }

        /** Adds a {@link DeleteRange}. */
        public Builder deleteRange(String keyspace, ByteString from, ByteString to) {
            return add(new DeleteRange(keyspace, from, to));
        }

        /** Adds a {@link DeleteRange} for all keys of {@code keyspace}. */
        public Builder clear(String keyspace) {
            return deleteRange(keyspace, ByteString.EMPTY, ByteString.EMPTY);
        }

        /** Adds a {@link Replace}. */
        public Builder replace(String target, String source) {
            return add(new Replace(target, source));
        }

        /** A batch with the operations that were added. */
        public WriteBatch build() {
            return new WriteBatch(operations);
        }

        private Builder add(Operation operation) {
            operations.add(operation);
            return this;
        }
    }
}
