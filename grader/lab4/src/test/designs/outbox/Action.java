// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.multiraft.storage.Keys;

/** A command of the log: a verb, a blank, and an argument. */
record Action(Verb verb, ByteString argument) {
    enum Verb {
        /** Execute a {@code KvCommand}. */
        KV,
        /** Adopt a {@code ConfigRecord}. */
        ADVANCE,
        /** Store a {@code Chunk}. */
        INSERT,
        /** Delete an outbox of this group. */
        PURGE,
        /** Note that another group has deleted an outbox. */
        PURGED,
        /** Change nothing. */
        BARRIER;

        ByteString with(ByteString argument) {
            return Keys.ofText(name() + " ").concat(argument);
        }

        ByteString with(Outbox outbox) {
            return with(Keys.ofText(outbox.toString()));
        }
    }

    static Action parse(ByteString command) {
        int blank = 0;
        while (command.byteAt(blank) != ' ') {
            blank++;
        }
        return new Action(Verb.valueOf(command.substring(0, blank).toStringUtf8()), command.substring(blank + 1));
    }

    Outbox outbox() {
        return Outbox.parse(argument.toStringUtf8());
    }

    static <M> M message(ByteString bytes, Parser<M> parser) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("damaged command or record", e);
        }
    }
}
