// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

/** A command of the log: one byte for its type, followed by a protobuf message. */
record Op(Type type, ByteString body) {
    enum Type {
        /** A {@code KvCommand}. */
        CLIENT,
        /** A {@code ConfigRecord}. */
        RECONFIGURE,
        /** A {@code PushRequest}. */
        RECEIVE,
        /** A {@code DeleteRequest}, which names the frozen copy to discard. */
        DISCARD,
        NOTHING
    }

    static ByteString encode(Type type, MessageLite body) {
        return new Op(type, body.toByteString()).encode();
    }

    ByteString encode() {
        return ByteString.copyFrom(new byte[] {(byte) type.ordinal()}).concat(body);
    }

    static Op decode(ByteString bytes) {
        return new Op(Type.values()[bytes.byteAt(0)], bytes.substring(1));
    }

    <M> M as(Parser<M> parser) {
        return parse(parser, body);
    }

    static <M> M parse(Parser<M> parser, ByteString bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the group cannot read what it has written", e);
        }
    }
}
