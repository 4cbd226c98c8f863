// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigClient;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.TodoException;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnLayer;
import io.multiraft.txn.rpc.TxnRecord;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyValueStoreTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final KvResult DONE = new KvResult.Done();

    private final BlockingQueue<KvCommand> received = new LinkedBlockingQueue<>();
    private final Set<Long> clientIds = ConcurrentHashMap.newKeySet();

    /** Stores its id, as a correct client may. Asks {@code results} until that returns one. */
    private final class ScriptedClient implements KvClient {
        private final Function<KvCommand, Optional<KvResult>> results;
        private NodeContext context;

        ScriptedClient(Function<KvCommand, Optional<KvResult>> results) {
            this.results = results;
        }

        @Override
        public void start(NodeContext nodeContext, Services services) {
            context = nodeContext;
            ByteString id = context.storage().get("id", ByteString.EMPTY).orElse(Keys.ofLong(clientIds.size()));
            context.storage().write(Durability.DURABLE, WriteBatch.put("id", ByteString.EMPTY, id));
            clientIds.add(Keys.toLong(id, 0));
        }

        @Override
        public void execute(KvCommand command, Consumer<KvResult> onResult) {
            received.add(command);
            poll(command, onResult);
        }

        private void poll(KvCommand command, Consumer<KvResult> onResult) {
            context.setTimer(
                    "poll",
                    Duration.ofMillis(1),
                    () -> results.apply(command).ifPresentOrElse(onResult, () -> poll(command, onResult)));
        }
    }

    private KeyValueStore open(Duration timeout, Function<KvCommand, Optional<KvResult>> results) {
        return KeyValueStore.open(() -> new ScriptedClient(results), 4, timeout);
    }

    @Test
    void eachSessionHasItsOwnStorage() {
        open(LONG, command -> Optional.empty()).close();
        assertThat(clientIds).hasSize(4);
    }

    @Test
    void aSlowCommandDelaysOnlyThoseOnItsKeyAndCloseWaitsForThem() {
        AtomicBoolean isReleased = new AtomicBoolean();
        KeyValueStore store = open(
                LONG,
                command -> Optional.of(DONE)
                        .filter(done -> isReleased.get() || !command.getValue().isEmpty()));
        List<CompletableFuture<Void>> writes =
                List.of(store.putAsync("a", ""), store.appendAsync("a", "1"), store.appendAsync("a", "2"));
        store.put("b", "other");
        isReleased.set(true);
        store.close();
        assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
        assertThat(received).map(command -> command.getValue().toStringUtf8()).containsExactly("", "other", "1", "2");
        assertThatThrownBy(() -> store.put("a", "3"))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContaining("closed");
        store.close();
    }

    @Test
    void callbacksMayBlockOnTheClient() {
        try (KeyValueStore store = open(LONG, command -> Optional.of(DONE))) {
            List<CompletableFuture<Boolean>> nested = IntStream.range(0, 2 * Callbacks.MAX_THREADS)
                    .mapToObj(i -> store.putAsync("k" + i, "")
                            .thenApply(done -> store.delete("k")
                                    && store.deleteAsync("k")
                                            .thenApply(existed -> existed)
                                            .join()))
                    .toList();
            assertThat(nested).allMatch(CompletableFuture::join);
        }
    }

    @Test
    void blockedCallbacksTakeALimitedNumberOfThreadsAndStopNeitherResultsNorClose() throws Exception {
        AtomicBoolean isReleased = new AtomicBoolean();
        Semaphore entered = new Semaphore(0);
        CountDownLatch end = new CountDownLatch(1);
        KeyValueStore store = open(LONG, command -> Optional.of(DONE).filter(done -> isReleased.get()));
        List<CompletableFuture<Void>> writes = IntStream.range(0, Callbacks.MAX_THREADS + 20)
                .mapToObj(i -> store.putAsync("k" + i, ""))
                .toList();
        List<CompletableFuture<Void>> callbacks = writes.stream()
                .map(write -> write.thenRun(() -> {
                    entered.release();
                    Uninterruptibles.awaitUninterruptibly(end);
                }))
                .toList();
        isReleased.set(true);
        entered.acquire(Callbacks.MAX_THREADS);

        assertThat(store.deleteAsync("k").get()).isTrue();
        assertThatThrownBy(store.putAsync(new byte[1], new byte[5 << 20])::join)
                .hasCauseInstanceOf(CommandFailedException.class);
        try (KeyValueStore other = open(LONG, command -> Optional.of(DONE))) {
            assertThat(other.deleteAsync("k").thenApply(String::valueOf).join()).isEqualTo("true");
        }
        store.close();
        assertThat(writes).allMatch(CompletableFuture::isDone);
        assertThat(entered.availablePermits()).isZero();
        end.countDown();
        callbacks.forEach(CompletableFuture::join);
    }

    @Test
    void aCallWaitsWhenEarlierOnesHaveFilledTheMemory() {
        KeyValueStore store = open(LONG, command -> Optional.empty());
        KvCommand large = KvCommands.command(Operation.PUT, "k", "x".repeat(1 << 20));
        Thread.currentThread().interrupt(); // ends the first wait
        List<CompletableFuture<KvResult>> calls =
                Stream.generate(() -> store.execute(large)).limit(200).toList();
        assertThatThrownBy(calls.get(199)::join).hasMessageContaining("interrupted; the command was not sent");
        assertThat(calls.get(1)).isNotDone();
        store.close();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void textIsNeverChangedOnItsWayToBytesOrBack() {
        ByteString binary = ByteString.fromHex("ff");
        try (KeyValueStore store = open(LONG, command -> Optional.of(new KvResult.Found(binary)))) {
            List<Consumer<String>> uses = List.of(
                    store::delete,
                    text -> store.append("k", text),
                    text -> store.compareAndSet("k", Optional.of(text), ""),
                    Transaction.EMPTY::get,
                    text -> Transaction.EMPTY.put("k", text),
                    text -> KvCommands.command(Operation.PUT, text, ""));
            for (String cut : List.of("a\uD83D", "\uDE00a", "\uDE00\uD83D")) {
                uses.forEach(
                        use -> assertThatThrownBy(() -> use.accept(cut)).isInstanceOf(IllegalArgumentException.class));
            }
            assertThat(received).isEmpty();
            assertThatThrownBy(store.getAsync("😀?\uFFFD")::join).hasMessageContaining("not UTF-8");
            assertThatThrownBy(new TxnResult.Committed(List.of(Optional.of(binary)))::texts)
                    .hasMessageContaining("bytes()");
        }
    }

    @Test
    void onlyAWriteWithoutAResultHasAnUnknownOutcome() {
        try (KeyValueStore store = open(LONG, command -> Optional.of(new KvResult.GaveUp("no leader")))) {
            assertThatThrownBy(() -> store.delete("k"))
                    .isInstanceOf(UnknownOutcomeException.class)
                    .hasMessageContaining("no leader");
            assertThat(store.appendAsync("k", "v")
                            .handle((done, failure) -> failure)
                            .join())
                    .isInstanceOf(UnknownOutcomeException.class);
            assertThatThrownBy(() -> store.get("k")).isInstanceOf(CommandFailedException.class);
            assertThatThrownBy(() -> store.put(new byte[1], new byte[5 << 20]))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining("524288");
        }
    }

    @Test
    void aCommandEndsEvenIfTheClientNeverGivesUpOrItsTurnNeverComes() {
        try (KeyValueStore store = open(Duration.ofMillis(100), command -> Optional.empty())) {
            CompletableFuture<?> first = store.getAsync("k");
            assertThatThrownBy(() -> store.get("k"))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining("100 ms");
            assertThatThrownBy(first::join).hasCauseInstanceOf(CommandFailedException.class);
        }
    }

    @Test
    void anInterruptTellsASentWriteFromAQueuedOne() throws InterruptedException {
        KeyValueStore store = open(LONG, command -> Optional.empty());
        CompletableFuture<Void> sent = store.putAsync("k", "1");
        received.take();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> store.put("k", "2")).isInstanceOf(CommandFailedException.class);
        store.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThatThrownBy(sent::join).hasCauseInstanceOf(UnknownOutcomeException.class);
        assertThat(received).isEmpty();
    }

    @Test
    void anExceptionOfTheLabsClientIsTheCauseOfAllLaterFailures() {
        TodoException todo = new TodoException("2B", "send the command");
        try (KeyValueStore store = open(LONG, command -> {
            throw todo;
        })) {
            assertThatThrownBy(() -> store.put("k", "1"))
                    .isInstanceOf(UnknownOutcomeException.class)
                    .hasCause(todo);
            assertThatThrownBy(() -> store.put("k", "2"))
                    .isInstanceOf(CommandFailedException.class)
                    .hasCause(todo);
        }
    }

    /** Runs each transaction as a scripted command whose value is {@code txn}, and then reports {@code result}. */
    private KeyValueStore openWithTransactions(TxnResult result, Function<KvCommand, Optional<KvResult>> results) {
        TxnFactory factory = new TxnFactory() {
            @Override
            public TxnParticipant participant(KvLimits limits) {
                throw new UnsupportedOperationException();
            }

            @Override
            public TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
                ScriptedClient client = new ScriptedClient(results);
                client.context = context;
                return new ScriptedCoordinator(client, result);
            }
        };
        TxnLayer layer = new TxnLayer(factory, (config, options) -> new ScriptedClient(results));
        return KeyValueStore.open(
                () -> new ScriptedClient(results),
                () -> layer.client(new FixedConfig(), KvClientOptions.DEFAULT),
                4,
                LONG);
    }

    private record ScriptedCoordinator(KvClient client, TxnResult result) implements TxnCoordinator {
        @Override
        public void execute(Transaction transaction, Consumer<TxnResult> onResult) {
            client.execute(KvCommands.command(Operation.PUT, "", "txn"), done -> onResult.accept(result));
        }

        @Override
        public void recover(int bucket, TxnRecord record) {}
    }

    private record FixedConfig() implements ConfigClient {
        @Override
        public void start(NodeContext context, Services services) {}

        @Override
        public void execute(ConfigCommand command, Consumer<ConfigResult> onResult) {
            onResult.accept(new ConfigResult.Found(Config.initial(2)));
        }
    }

    @Test
    void aTransactionKeepsItsPlaceOnEachOfItsKeysButIsRefusedWithoutWaiting() {
        AtomicBoolean isReleased = new AtomicBoolean();
        KeyValueStore store = openWithTransactions(
                new TxnResult.Committed(List.of()),
                command -> isReleased.get() || !command.getValue().isEmpty() ? Optional.of(DONE) : Optional.empty());
        List<CompletableFuture<?>> calls = List.of(
                store.putAsync("a", ""),
                store.transactAsync(Transaction.EMPTY.delete("b").delete("a").delete("b")),
                store.putAsync("b", "after"),
                store.compareAndSetAsync("b", "after", "last"));
        store.put("c", "other");
        assertThat(store.transact(Transaction.EMPTY)).isInstanceOf(TxnResult.Committed.class);
        assertThatThrownBy(() -> store.compareAndSet("a", "", "x".repeat(Transaction.MAX_BYTES)))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContaining("614400");

        isReleased.set(true);
        store.close();

        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
        assertThat(received)
                .map(command -> command.getValue().toStringUtf8())
                .containsExactly("", "other", "txn", "after", "txn");
        assertThatThrownBy(() -> store.transact(Transaction.EMPTY)).hasMessageContaining("closed");
    }

    @Test
    void onlyATransactionThatWritesAndHasNoResultHasAnUnknownOutcome() {
        for (TxnResult result :
                List.of(new TxnResult.Unknown("why"), new TxnResult.Aborted("why"), new TxnResult.Unsupported("why"))) {
            try (KeyValueStore store = openWithTransactions(result, command -> Optional.of(DONE))) {
                assertThatThrownBy(store.compareAndSetAsync("k", "1", "2")::join)
                        .cause()
                        .hasMessageContaining("why")
                        .isInstanceOf(
                                result instanceof TxnResult.Unknown
                                        ? UnknownOutcomeException.class
                                        : CommandFailedException.class);
                assertThatThrownBy(() -> store.transact(
                                Transaction.EMPTY.expectMissing("k").get("l")))
                        .isInstanceOf(CommandFailedException.class);
            }
        }
    }

    @Test
    void aSingleGroupRefusesTransactions() {
        try (KeyValueStore store = open(LONG, command -> Optional.of(DONE))) {
            assertThatThrownBy(() -> store.compareAndSet("k", "1", "2"))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContainingAll("sharded cluster", "4E");
            assertThat(received).isEmpty();
        }
    }

    @Test
    void connectNamesAnInvalidOrSilentAddress() throws IOException {
        assertThatThrownBy(() -> KeyValueStore.connect("6081"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'6081'");
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            assertThatThrownBy(() -> KeyValueStore.connect(address, Duration.ofMillis(10)))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining(address);
        }
    }
}
