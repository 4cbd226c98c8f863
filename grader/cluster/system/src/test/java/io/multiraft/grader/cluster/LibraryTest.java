// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.client.CommandFailedException;
import io.multiraft.client.KeyValueStore;
import io.multiraft.client.UnknownOutcomeException;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Polling;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client library against a real cluster, in which group 1 has the buckets 0 to 4, and group 2 the others. */
@Tag("ci")
class LibraryTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    Path folder;

    private ReferenceGroup config;
    private ReferenceGroup one;
    private ReferenceGroup two;
    private KeyValueStore store;
    private int lastKey;

    @BeforeEach
    void startCluster() throws Exception {
        Path data = folder.resolve("data");
        config = new ReferenceGroup(data, 1, ReferenceGroup::config);
        ReferenceGroup.start(List.of(config));
        one = config.newShardGroup(1, 1);
        two = config.newShardGroup(2, 1);
        ReferenceGroup.start(List.of(one, two));
        config.change(ConfigCommands.join(Map.of(1L, one.addresses, 2L, two.addresses)));
        store = connect(LONG);
    }

    @AfterEach
    void stopCluster() {
        store.close();
        List.of(one, two, config).forEach(ReferenceGroup::close);
    }

    private KeyValueStore connect(Duration timeout) {
        return KeyValueStore.connect(config.addresses.get(0).text(), timeout);
    }

    private String newKeyIn(int bucket) {
        return ReferenceGroup.keyIn(bucket, "k" + ++lastKey + "-");
    }

    private void restartAfter(Consumer<Path> changeOfData) throws Exception {
        List.of(one, two, config).forEach(ReferenceGroup::close);
        changeOfData.accept(folder.resolve("data"));
        ReferenceGroup.start(List.of(config, one, two));
    }

    @Test
    @Tag("release")
    void aConnectionRefusesAnotherClusterAndFollowsTheRestoreOfItsOwn() throws Exception {
        String key = newKeyIn(0);
        store.put(key, "saved");
        Map<String, byte[]> backup = new HashMap<>();
        restartAfter(data -> backup.putAll(FileAccess.readAll(data)));
        config.change(ConfigCommands.move(0, 2));
        ReferenceGroup.await(
                () -> ShardedStatusQuery.queryGroup(1, one.addresses).configVersion(), version -> version == 2);
        assertThat(store.compareAndSet(key, store.get(key), "lost")).isTrue();

        restartAfter(FileAccess::deleteFolder);
        assertThatThrownBy(() -> store.get(key)).hasMessageContaining("another cluster answers");

        restartAfter(data -> {
            FileAccess.deleteFolder(data);
            FileAccess.writeAll(data, backup);
        });
        assertThat(store.get(key)).contains("saved");
        assertThat(store.compareAndSet(key, "saved", "new")).isTrue();
    }

    @Test
    void aStoppedGroupHoldsUpOnlyTheCallsThatNeedIt() throws Exception {
        store.put(newKeyIn(5), "");
        two.close();
        config.change(ConfigCommands.move(5, 1));
        List<CompletableFuture<?>> stuck = new ArrayList<>();
        for (int i = 0; i < 70; i++) {
            stuck.add(store.getAsync(newKeyIn(5)));
            stuck.add(store.putAsync(newKeyIn(6), "x".repeat(50_000)));
            stuck.add(store.transactAsync(Transaction.EMPTY.delete(newKeyIn(0)).delete(newKeyIn(6))));
        }
        assertThat(store.compareAndSet(newKeyIn(0), Optional.empty(), "v")).isTrue();
        config.close();
        Stream.generate(() -> store.putAsync(newKeyIn(0), "v"))
                .limit(70)
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(stuck).noneMatch(CompletableFuture::isDone);

        ReferenceGroup.start(List.of(config, two));
        stuck.forEach(CompletableFuture::join);
    }

    @Test
    void largeValuesArriveAndStayInNoSession() {
        byte[] key = newKeyIn(0).getBytes(StandardCharsets.UTF_8);
        byte[] value = new byte[200_000];
        assertThat(store.compareAndSet(key, Optional.empty(), value)).isTrue();
        assertThat(store.compareAndSetAsync(key, Optional.empty(), key).join()).isFalse();
        assertThatThrownBy(() -> store.put(key, new byte[1 << 20])).hasMessageContaining("524288");
        Transaction read = Transaction.EMPTY.get(key);
        for (Transaction each : List.of(read, read.delete(newKeyIn(6)), read.delete(key))) {
            try (KeyValueStore shortLived = connect(LONG)) {
                assertThat(((TxnResult.Committed) shortLived.transact(each))
                                .bytes()
                                .get(0))
                        .contains(value);
            }
        }
        two.close();
        config.change(ConfigCommands.move(0, 2));
        try (RawClient client = new RawClient(one.addresses.get(0))) {
            PullReply whole = ReferenceGroup.await(
                    () -> client.call(
                                    ShardKvServiceGrpc.getPullMethod(),
                                    PullRequest.newBuilder().setVersion(2))
                            .as(PullReply.parser()),
                    PullReply::hasChunk);
            assertThat(whole.getChunk().getSessionsList()).isNotEmpty();
            assertThat(whole.getSerializedSize()).isLessThan(1_000);
        }
    }

    private record Append(List<String> keys, String token, CompletableFuture<?> result) {}

    /** Group 2 stays down and the callbacks stay blocked until all futures have ended, so only timeouts can end them. */
    @Test
    @Tag("release")
    void amidBlockedCallbacksAStoppedGroupAndCloseEveryFutureEndsAndNoWriteIsLost() throws Exception {
        Random random = new Random(Long.getLong("seed", 1));
        List<String> keys =
                IntStream.range(0, 200).mapToObj(i -> newKeyIn(i % 10)).toList();
        keys.subList(0, 10).forEach(store::delete);
        CountDownLatch end = new CountDownLatch(1);
        List<Append> appends = new ArrayList<>();
        List<CompletableFuture<?>> futures = new ArrayList<>();
        KeyValueStore busy = connectWithShortTimeout();
        Thread closing = new Thread(busy::close);
        int haltStep = random.nextInt(101, 300);
        int closeStep = random.nextInt(500, 600);
        for (int step = 0; step < 600; step++) {
            if (step == 100) {
                appendUntilOneSucceeds(busy, keys.get(0), appends);
            } else if (step == haltStep) {
                two.servers.get(0).halt();
            } else if (step == closeStep) {
                closing.start();
            }
            int keyCount = random.nextInt(5) == 0 ? 2 : 1;
            List<String> chosen = random.ints(0, keys.size())
                    .distinct()
                    .limit(keyCount)
                    .mapToObj(keys::get)
                    .toList();
            Append append = startAppend(busy, chosen, "<" + appends.size() + ">");
            appends.add(append);
            for (CompletableFuture<?> future : List.of(append.result(), busy.getAsync(chosen.get(0)))) {
                futures.add(future);
                if (random.nextInt(10) == 0) {
                    blockCallback(future, end);
                }
            }
        }
        closing.join();
        assertThat(futures).allMatch(CompletableFuture::isDone);
        end.countDown();

        two.close();
        ReferenceGroup.start(List.of(two));
        Map<String, String> values = Maps.toMap(keys, key -> store.get(key).orElse(""));
        appends.forEach(append -> assertEffect(append, values));
        assertThat(appends)
                .map(append -> append.result().isCompletedExceptionally())
                .contains(true, false);
    }

    /** On a busy machine, anything can miss this timeout, so the test repeats what must succeed. */
    private KeyValueStore connectWithShortTimeout() {
        Polling polling = new Polling();
        while (true) {
            try {
                return connect(Duration.ofSeconds(3));
            } catch (CommandFailedException e) {
                assertThat(e).hasMessageContaining("no server has answered");
                polling.pause(e);
            }
        }
    }

    private static void appendUntilOneSucceeds(KeyValueStore target, String key, List<Append> appends) {
        boolean hasSucceeded = false;
        Polling polling = new Polling();
        while (!hasSucceeded) {
            polling.pause("no append has succeeded");
            Append append = startAppend(target, List.of(key), "<" + appends.size() + ">");
            appends.add(append);
            hasSucceeded =
                    append.result().handle((done, failure) -> failure == null).join();
        }
    }

    private static void blockCallback(CompletableFuture<?> future, CountDownLatch end) {
        Thread test = Thread.currentThread();
        CompletableFuture<?> _ = future.whenComplete((value, failure) -> {
            if (!Thread.currentThread().equals(test)) {
                Uninterruptibles.awaitUninterruptibly(end);
            }
        });
    }

    private static Append startAppend(KeyValueStore target, List<String> keys, String token) {
        return new Append(
                keys,
                token,
                keys.size() == 1
                        ? target.appendAsync(keys.get(0), token)
                        : target.transactAsync(
                                Transaction.EMPTY.append(keys.get(0), token).append(keys.get(1), token)));
    }

    private static void assertEffect(Append append, Map<String, String> values) {
        Throwable failure = append.result().handle((done, thrown) -> thrown).join();
        List<Integer> allowed =
                failure instanceof UnknownOutcomeException ? List.of(0, 1) : List.of(failure == null ? 1 : 0);
        assertThat(append.keys().stream()
                        .map(key -> values.get(key).split(append.token(), -1).length - 1)
                        .distinct())
                .as("occurrences of %s", append)
                .singleElement()
                .isIn(allowed);
    }
}
