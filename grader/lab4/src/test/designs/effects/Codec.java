// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.*;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigRecord;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.lab4.Model.*;
import io.multiraft.node.Address;
import io.multiraft.shard.rpc.Chunk;
import java.io.IOException;
import java.util.*;

/** Tagged tuples of numbers and byte strings. */
final class Codec {
    private interface Reader<T> {
        T read(CodedInputStream in) throws IOException;
    }

    private static ByteString pack(Object... parts) {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (Object part : parts) {
                switch (part) {
                    case Number number -> out.writeInt64NoTag(number.longValue());
                    case ByteString string -> out.writeBytesNoTag(string);
                    default -> throw new IllegalArgumentException("cannot pack " + part);
                }
            }
            out.flush();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return bytes.toByteString();
    }

    private static <T> T unpack(ByteString bytes, Reader<T> reader) {
        try {
            return reader.read(bytes.newCodedInput());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    static ByteString of(Entry entry) {
        return switch (entry) {
            case User(KvCommand command) -> pack(0, command.toByteString());
            case Adopt(Config config) -> pack(1, of(config));
            case Install(Chunk chunk) -> pack(2, chunk.toByteString());
            case Drop(int bucket, long version) -> pack(3, bucket, version);
            case Settle(int bucket, long version) -> pack(4, bucket, version);
            case Nudge() -> pack(5);
        };
    }

    static Entry entry(ByteString bytes) {
        return unpack(bytes, in -> switch (in.readInt32()) {
            case 0 -> new User(KvCommand.parseFrom(in.readBytes()));
            case 1 -> new Adopt(config(in.readBytes()));
            case 2 -> new Install(Chunk.parseFrom(in.readBytes()));
            case 3 -> new Drop(in.readInt32(), in.readInt64());
            case 4 -> new Settle(in.readInt32(), in.readInt64());
            default -> new Nudge();
        });
    }

    static ByteString of(Config config) {
        return ConfigEncoding.encode(config).toByteString();
    }

    static Config config(ByteString bytes) {
        return unpack(bytes, in -> ConfigEncoding.decode(ConfigRecord.parseFrom(in)));
    }

    static ByteString of(Slot slot) {
        return switch (slot) {
            case Away(Trail trail) -> pack(0, of(trail));
            case Serving(long since) -> pack(1, since);
            case Arriving(long since, Source from, ByteString cursor, long copy) ->
                pack(2, since, of(from), cursor, copy);
            case Frozen(long since, Trail trail) -> pack(3, since, of(trail));
        };
    }

    static Slot slot(ByteString bytes) {
        return unpack(bytes, in -> switch (in.readInt32()) {
            case 0 -> new Away(trail(in.readBytes()));
            case 1 -> new Serving(in.readInt64());
            case 2 -> new Arriving(in.readInt64(), source(in.readBytes()), in.readBytes(), in.readInt64());
            default -> new Frozen(in.readInt64(), trail(in.readBytes()));
        });
    }

    static ByteString of(Trail trail) {
        return switch (trail) {
            case Nowhere() -> pack(0);
            case Here() -> pack(1);
            case WithOwner() -> pack(2);
            case Parked(Source source) -> pack(3, of(source));
        };
    }

    static Trail trail(ByteString bytes) {
        return unpack(bytes, in -> switch (in.readInt32()) {
            case 0 -> new Nowhere();
            case 1 -> new Here();
            case 2 -> new WithOwner();
            default -> new Parked(source(in.readBytes()));
        });
    }

    static ByteString of(Source source) {
        List<Object> parts = new ArrayList<>(List.of(source.gid(), source.version()));
        source.servers().forEach(server -> parts.add(ByteString.copyFromUtf8(server.text())));
        return pack(parts.toArray());
    }

    static Source source(ByteString bytes) {
        return unpack(bytes, in -> {
            long gid = in.readInt64();
            long version = in.readInt64();
            List<Address> servers = new ArrayList<>();
            while (!in.isAtEnd()) servers.add(new Address(in.readString()));
            return new Source(gid, List.copyOf(servers), version);
        });
    }
}
