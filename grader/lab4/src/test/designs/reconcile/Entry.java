// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.shard.rpc.*;

/** A log entry: one letter and a message. */
record Entry(char kind, Object body) {
    static final char CLIENT = 'C', ADOPT = 'A', INSTALL = 'I', NOTHING = 'N', DROP = 'D', DROPPED = 'K';

    static ByteString encode(char kind, ByteString body) {
        return ByteString.copyFrom(new byte[] {(byte) kind}).concat(body);
    }

    static Entry decode(ByteString bytes) {
        if (bytes.isEmpty()) {
            return new Entry(NOTHING, null);
        }
        char kind = (char) bytes.byteAt(0);
        ByteString body = bytes.substring(1);
        try {
            return switch (kind) {
                case CLIENT -> new Entry(kind, KvCommand.parseFrom(body));
                case ADOPT -> new Entry(kind, ConfigRecord.parseFrom(body));
                case INSTALL -> new Entry(kind, Chunk.parseFrom(body));
                case DROP, DROPPED -> new Entry(kind, DeleteRequest.parseFrom(body));
                default -> new Entry(NOTHING, null);
            };
        } catch (InvalidProtocolBufferException e) {
            return new Entry(NOTHING, null);
        }
    }
}
