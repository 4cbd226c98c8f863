// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.load.ForwardingService;
import io.multiraft.grader.load.Implementations;
import io.multiraft.host.ForwardingServices;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceFactory;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Counts the keys for the status of a shard server in short slices, between which the server sends its heartbeats.
 *
 * <p>The given class {@code StatusPage} of lab 4 would read up to 64 MiB in one event, which can take longer than an
 * election timeout. It belongs to the frozen skeleton. So its scans find nothing, and this class repeats them and fills
 * in the counts before the reply is sent. All other scans pass unchanged, because a status may depend on them.
 */
final class KeyCounter {
    static final int MAX_SLICE_RECORDS = 500;
    private static final int MAX_SLICE_BYTES = 256 << 10;
    private static final int MAX_SLICE_BUCKETS = 10;
    private static final Duration PAUSE = Duration.ofMillis(1);

    /** The limits for one reply, as in {@code StatusPage}. */
    private static final int MAX_RECORDS = 20_000;

    private static final long MAX_BYTES = 64 << 20;

    /** The frames of this class and of the reader of a bucket lie above that of {@code StatusPage}. */
    private static final int SEARCHED_FRAMES = 6;

    private NodeContext context;
    private long lastCountNumber;

    /** The scans of {@code StatusPage} during the request that is being handled, one for each bucket of its reply. */
    private Optional<List<Scan>> postponed = Optional.empty();

    private record Scan(StateReader state, ByteString from, ByteString to) {}

    /** Defines a server whose keys this object counts. */
    ServerDefinition define(Implementations code, Function<Implementations, ServerDefinition> definition) {
        ServerDefinition server = definition.apply(code.wrapping(
                ServiceFactory.class,
                factory -> (raft, members, application, options) ->
                        watch(factory.create(raft, members, application, options))));
        return server.withNode((nodeContext, services) -> {
            context = nodeContext;
            server.node().start(nodeContext, watch(services));
        });
    }

    private ReplicatedService watch(ReplicatedService watched) {
        return new ForwardingService() {
            @Override
            public ReplicatedService service() {
                return watched;
            }

            @Override
            public StateReader state() {
                return new WatchedState(watched.state());
            }
        };
    }

    private Services watch(Services watched) {
        return new ForwardingServices(watched) {
            @Override
            @SuppressWarnings("unchecked") // these are the types of this RPC
            public <Q, R> void handle(MethodDescriptor<Q, R> rpc, Function<Q, R> handler) {
                if (rpc.equals(ShardKvServiceGrpc.getStatusMethod())) {
                    services.handleAsync(rpc, (request, reply) -> {
                        List<Scan> scans = new ArrayList<>();
                        postponed = Optional.of(scans);
                        try {
                            StatusReply status = (StatusReply) handler.apply(request);
                            new Count(status.toBuilder(), scans, (Reply<StatusReply>) reply).start();
                        } finally {
                            postponed = Optional.empty();
                        }
                    });
                } else {
                    services.handle(rpc, handler);
                }
            }

            @Override
            public <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {
                services.handleAsync(rpc, handler);
            }
        };
    }

    private final class WatchedState implements StateReader {
        private final StateReader state;

        WatchedState(StateReader state) {
            this.state = state;
        }

        @Override
        public Optional<ByteString> get(ByteString key) {
            return state.get(key);
        }

        /** The recovery of transactions also asks for the status, and does not need the counts. */
        @Override
        public Cursor scan(ByteString from, ByteString to) {
            if (!isCalledToCount()) {
                return state.scan(from, to);
            }
            postponed.ifPresent(scans -> scans.add(new Scan(state, from, to)));
            return new EmptyCursor();
        }

        @Override
        public Cursor sessions(long scope, ByteString from) {
            return state.sessions(scope, from);
        }
    }

    private static boolean isCalledToCount() {
        return StackWalker.getInstance()
                .walk(frames -> frames.limit(SEARCHED_FRAMES)
                        .anyMatch(frame -> frame.getClassName().endsWith(".lab4.StatusPage")
                                && frame.getMethodName().equals("countRecords")));
    }

    private record EmptyCursor() implements Cursor {
        @Override
        public boolean hasNext() {
            return false;
        }

        @Override
        public StoredRecord next() {
            throw new NoSuchElementException();
        }

        @Override
        public void close() {}
    }

    /** The counts of one reply. No cursor stays open between two slices, because each write would have to preserve it. */
    private final class Count {
        private final String timer = "host/count/" + ++lastCountNumber;
        private final StatusReply.Builder status;
        private final List<Scan> scans;
        private final Reply<StatusReply> reply;
        private int bucketIndex;
        private Optional<ByteString> nextKey = Optional.empty();
        private long records;
        private long bytes;

        Count(StatusReply.Builder status, List<Scan> scans, Reply<StatusReply> reply) {
            this.status = status;
            this.scans = scans;
            this.reply = reply;
        }

        void start() {
            if (scans.size() == status.getBucketsCount()) {
                readSlice();
                return;
            }
            if (!scans.isEmpty()) { // a learner has changed the class, so nobody knows which bucket a scan was for
                status.getBucketsBuilderList()
                        .forEach(bucket -> bucket.clearRecords().clearBytes());
            }
            reply.send(status.build());
        }

        private void readSlice() {
            long recordLimit = Math.min(MAX_RECORDS, records + MAX_SLICE_RECORDS);
            long byteLimit = Math.min(MAX_BYTES, bytes + MAX_SLICE_BYTES);
            for (int opened = 0; bucketIndex < scans.size(); opened++) {
                if (opened == MAX_SLICE_BUCKETS || !countBucket(recordLimit, byteLimit)) {
                    context.setTimer(timer, PAUSE, this::readSlice);
                    return;
                }
                bucketIndex++;
            }
            reply.send(status.build());
        }

        /** Continues with the current bucket up to the limits. Returns whether its counts are final. */
        private boolean countBucket(long recordLimit, long byteLimit) {
            Scan scan = scans.get(bucketIndex);
            BucketState.Builder bucket = status.getBucketsBuilder(bucketIndex);
            try (Cursor cursor = scan.state().scan(nextKey.orElse(scan.from()), scan.to())) {
                while (records < recordLimit && bytes < byteLimit && cursor.hasNext()) {
                    StoredRecord record = cursor.next();
                    // the range begins with the prefix that the bucket adds to the keys of clients
                    long size = (long) record.key().size()
                            - scan.from().size()
                            + record.value().size();
                    bucket.setRecords(bucket.getRecords() + 1).setBytes(bucket.getBytes() + size);
                    records++;
                    bytes += size;
                }
                boolean mayReadMore = records < MAX_RECORDS && bytes < MAX_BYTES;
                bucket.setAtLeast(cursor.hasNext());
                nextKey = cursor.hasNext() && mayReadMore
                        ? Optional.of(cursor.next().key())
                        : Optional.empty();
                return nextKey.isEmpty();
            }
        }
    }
}
