// SPDX-License-Identifier: Apache-2.0
package io.multiraft.kv;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;

/** Creates the commands of the key-value store. */
public final class KvCommands {
    private KvCommands() {}

    /** Creates a command. {@code value} is ignored if the command does not write one. */
    public static KvCommand command(Operation operation, ByteString key, ByteString value) {
        return KvCommand.newBuilder()
                .setOperation(operation)
                .setKey(key)
                .setValue(value)
                .build();
    }

    /** Creates a command from strings, which must be valid for {@link #utf8}. */
    public static KvCommand command(Operation operation, String key, String value) {
        return command(operation, utf8(key), utf8(value));
    }

    /**
     * Encodes a key or a value in UTF-8.
     *
     * @throws IllegalArgumentException if {@code text} contains half of a surrogate pair, for which Java would silently
     *     write a question mark
     */
    public static ByteString utf8(String text) {
        ByteString bytes = ByteString.copyFromUtf8(text);
        if (!bytes.toStringUtf8().equals(text)) {
            throw new IllegalArgumentException("a key or value contains half of a surrogate pair, which UTF-8 cannot"
                    + " encode: cut strings only between characters, or use byte[]");
        }
        return bytes;
    }
}
