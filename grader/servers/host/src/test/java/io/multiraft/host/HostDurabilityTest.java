// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.storage.VolatileStorage;
import io.multiraft.host.transport.TransportLimits;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages wait for the durable writes of their batch of events, unless they are marked {@code beforeFsync}. */
class HostDurabilityTest extends HostTestBase {
    @Test
    void onlyCallsMarkedBeforeFsyncAreSentBeforeTheCommit() throws Exception {
        List<String> events = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch connected = new CountDownLatch(1);
        CountDownLatch earlyCallArrived = new CountDownLatch(1);
        CountDownLatch normalCallArrived = new CountDownLatch(1);
        Host peer = start((context, services) -> services.handle(RaftServiceGrpc.getRequestVoteMethod(), request -> {
            if (request.getTerm() > 0) { // the first call, with term 0, only opens the connection
                boolean beforeFsync = request.getTerm() == 1;
                events.add(beforeFsync ? "call before fsync" : "normal call");
                (beforeFsync ? earlyCallArrived : normalCallArrived).countDown();
            }
            return RequestVoteReply.getDefaultInstance();
        }));
        // A slow disk: whatever may be sent before the commit arrives in the meantime.
        Runnable delayCommit = () -> {
            events.add("commit started");
            await(earlyCallArrived);
        };
        DurableStorage disk =
                new CommitObservingStorage(new VolatileStorage(), delayCommit, () -> events.add("commit completed"));
        Host node = start(serverConfig(), disk, (context, services) -> {
            context.call(
                    peer.address(),
                    RaftServiceGrpc.getRequestVoteMethod(),
                    RequestVoteRequest.getDefaultInstance(),
                    LONG_DEADLINE,
                    reply -> connected.countDown());
            services.handleTask("write", (argument, reply) -> {
                requestVote(context, peer.address(), 2, LONG_DEADLINE);
                requestVote(context, peer.address(), 1, BEFORE_FSYNC);
                context.storage().write(Durability.DURABLE, WriteBatch.put("raft", Keys.ofText("k"), argument));
                reply.send(argument);
            });
        });
        await(connected);
        node.submit("write", Keys.ofLong(5))
                .thenAccept(result -> events.add("result"))
                .get(20, SECONDS);
        assertThat(normalCallArrived.await(20, SECONDS)).isTrue();
        // The first two can occur in any order, because the peer has its own thread.
        assertThat(events.subList(0, 2)).containsExactlyInAnyOrder("commit started", "call before fsync");
        assertThat(events.get(2)).isEqualTo("commit completed");
        assertThat(events.subList(3, 5)).containsExactlyInAnyOrder("normal call", "result");
    }

    @Test
    void aReplyDoesNotWaitUntilRelaxedWritesAreSynced() throws Exception {
        AtomicInteger syncs = new AtomicInteger();
        writeRelaxed(Duration.ofHours(1), syncs, new CountDownLatch(1));

        assertThat(syncs).hasValue(0);
    }

    @Test
    void relaxedWritesAreSyncedOnceAfterTheirDelay() throws Exception {
        AtomicInteger syncs = new AtomicInteger();
        CountDownLatch relaxedCommitted = new CountDownLatch(1);
        writeRelaxed(Duration.ofMillis(300), syncs, relaxedCommitted);

        assertThat(relaxedCommitted.await(20, SECONDS)).isTrue();
        assertThat(syncs).hasValue(1);
    }

    private void writeRelaxed(Duration relaxedDelay, AtomicInteger syncs, CountDownLatch relaxedCommitted)
            throws Exception {
        DurableStorage disk =
                new CommitObservingStorage(levelDb(), syncs::incrementAndGet, relaxedCommitted::countDown);
        HostLimits limits =
                new HostLimits(1_024, 4 << 20, relaxedDelay, 1 << 20, 1_000, Duration.ZERO, TransportLimits.DEFAULT);
        start(serverConfig().withLimits(limits), disk, new Writer())
                .submit("relaxed", Keys.ofLong(1))
                .get(20, SECONDS);
    }

    @Test
    void stopCommitsRelaxedWritesAndHaltLosesThem() throws Exception {
        HostLimits withoutRelaxedCommits = new HostLimits(
                1_024, 4 << 20, Duration.ofHours(1), Integer.MAX_VALUE, 1_000, Duration.ZERO, TransportLimits.DEFAULT);
        Host first = start(serverConfig().withLimits(withoutRelaxedCommits), levelDb(), new Writer());
        first.submit("durable", Keys.ofLong(1)).get(20, SECONDS);
        first.submit("relaxed", Keys.ofLong(2)).get(20, SECONDS);
        first.stop();
        first.stop(); // has no effect
        Host second = start(serverConfig().withLimits(withoutRelaxedCommits), levelDb(), new Writer());
        assertThat(resultOf(second, "count", NOTHING)).isEqualTo(2);
        second.submit("relaxed", Keys.ofLong(3)).get(20, SECONDS);
        second.halt();
        Host third = start(serverConfig().withLimits(withoutRelaxedCommits), levelDb(), new Writer());
        assertThat(resultOf(third, "count", NOTHING)).isEqualTo(2);
    }

    @Test
    @Tag("ci")
    void anIdleHostFreesTheSpaceOfDeletedRecords() throws Exception {
        DurableStorage storage = levelDb();
        for (long key = 0; key < 32; key++) {
            storage.write(
                    Durability.DURABLE,
                    WriteBatch.put("data", Keys.ofLong(key), ByteString.copyFrom(new byte[1 << 19])));
        }
        storage.commit();
        storage.close();
        storage = levelDb(); // flushes the records to LevelDB
        awaitDatabaseBytes(bytes -> bytes > 16 << 20);

        start(
                serverConfig(),
                storage,
                (context, services) -> context.storage()
                        .write(
                                Durability.RELAXED,
                                WriteBatch.builder().clear("data").build()));

        awaitDatabaseBytes(bytes -> bytes < 4 << 20);
    }

    private void awaitDatabaseBytes(LongPredicate isReached) throws InterruptedException {
        Polling polling = new Polling();
        while (!isReached.test(Stream.of(folder.resolve("data/db").toFile().listFiles())
                .mapToLong(File::length)
                .sum())) {
            polling.pause("the database does not have the expected size");
        }
    }
}
