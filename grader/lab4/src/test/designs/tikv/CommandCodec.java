// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.service.Application;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The format of log entries and of the stored configuration. */
final class CommandCodec {
    private static final int NORMAL = 'n';
    private static final int NOOP = 'o';
    private static final int CHANGE_CONFIG = 'c';
    private static final int INGEST_CHUNK = 'i';
    private static final int DESTROY_SNAPSHOT = 'd';

    private CommandCodec() {}

    static ByteString encode(RaftCommand command) {
        Encoder out = new Encoder();
        if (command instanceof RaftCommand.Normal normal) {
            out.number(NORMAL).bytes(normal.request().toByteString());
        } else if (command instanceof RaftCommand.ChangeConfig change) {
            writeConfig(out.number(CHANGE_CONFIG), change.config());
        } else if (command instanceof RaftCommand.IngestChunk ingest) {
            writeChunk(out.number(INGEST_CHUNK), ingest.chunk());
        } else if (command instanceof RaftCommand.DestroySnapshot destroy) {
            out.number(DESTROY_SNAPSHOT)
                    .number(destroy.key().regionId())
                    .number(destroy.key().version());
        } else {
            out.number(NOOP);
        }
        return out.finish();
    }

    static RaftCommand decode(ByteString entry, Application<KvCommand> engine) {
        Decoder in = new Decoder(entry);
        try {
            return switch (in.smallNumber()) {
                case NORMAL -> new RaftCommand.Normal(engine.decode(in.bytes()));
                case NOOP -> new RaftCommand.Noop();
                case CHANGE_CONFIG -> new RaftCommand.ChangeConfig(readConfig(in));
                case INGEST_CHUNK -> new RaftCommand.IngestChunk(readChunk(in));
                case DESTROY_SNAPSHOT -> new RaftCommand.DestroySnapshot(new SnapKey(in.smallNumber(), in.number()));
                default -> new RaftCommand.Malformed();
            };
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            return new RaftCommand.Malformed();
        }
    }

    /** Each owner is written once, and the buckets refer to its position, so that long gids take little room. */
    static Encoder writeConfig(Encoder out, Config config) {
        out.number(config.version()).number(config.groups().size());
        config.groups().forEach((gid, addresses) -> out.number(gid).addresses(addresses));
        List<Long> owners = new ArrayList<>(new TreeSet<>(config.buckets()));
        out.number(owners.size());
        owners.forEach(out::number);
        out.number(config.buckets().size());
        config.buckets().forEach(gid -> out.number(Collections.binarySearch(owners, gid)));
        return out;
    }

    static Config readConfig(Decoder in) {
        long version = in.number();
        SortedMap<Long, List<Address>> groups = new TreeMap<>();
        for (int left = in.smallNumber(); left > 0; left--) {
            groups.put(in.number(), in.addresses());
        }
        List<Long> owners = new ArrayList<>();
        for (int left = in.smallNumber(); left > 0; left--) {
            owners.add(in.number());
        }
        List<Long> buckets = new ArrayList<>();
        for (int left = in.smallNumber(); left > 0; left--) {
            buckets.add(owners.get(in.smallNumber()));
        }
        return new Config(version, buckets, groups);
    }

    private static void writeChunk(Encoder out, Chunk chunk) {
        out.number(chunk.getBucket()).number(chunk.getVersion()).flag(chunk.getDone());
        out.bytes(chunk.getCursor()).bytes(chunk.getNextCursor());
        writePairs(out, chunk.getRecordsList());
        writePairs(out, chunk.getSessionsList());
    }

    private static Chunk readChunk(Decoder in) {
        return Chunk.newBuilder()
                .setBucket(in.smallNumber())
                .setVersion(in.number())
                .setDone(in.flag())
                .setCursor(in.bytes())
                .setNextCursor(in.bytes())
                .addAllRecords(readPairs(in))
                .addAllSessions(readPairs(in))
                .build();
    }

    private static void writePairs(Encoder out, List<KeyValue> pairs) {
        out.number(pairs.size());
        pairs.forEach(pair -> out.bytes(pair.getKey()).bytes(pair.getValue()));
    }

    private static List<KeyValue> readPairs(Decoder in) {
        List<KeyValue> pairs = new ArrayList<>();
        for (int left = in.smallNumber(); left > 0; left--) {
            pairs.add(KeyValue.newBuilder()
                    .setKey(in.bytes())
                    .setValue(in.bytes())
                    .build());
        }
        return pairs;
    }
}
