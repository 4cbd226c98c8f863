// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.ReferenceGroup.keyIn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.client.CommandFailedException;
import io.multiraft.client.KeyValueStore;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.load.Implementations;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.shard.ShardLayers;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.solutions.lab4.RoutingClientFactory;
import io.multiraft.solutions.lab4.TransactionFactory;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.layer.TxnLayer;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction says whose protocol it speaks. Group 1 has the buckets 0 to 4, and group 2 the others. */
class TransactionProtocolTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final TxnLayer CODE = new TxnLayer(new TransactionFactory(), new RoutingClientFactory());
    private static final Map<Long, String> PROTOCOLS = new ConcurrentHashMap<>();

    private static ReferenceGroup config;
    private static ReferenceGroup one;
    private static ReferenceGroup two;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        PROTOCOLS.putAll(Map.of(1L, TxnLayer.REFERENCE, 2L, "2b"));
        config = new ReferenceGroup(folder, 1, ReferenceGroup::config);
        one = new ReferenceGroup(folder, 1, position -> shard(1, position));
        two = new ReferenceGroup(folder, 1, position -> shard(2, position));
        ReferenceGroup.start(List.of(config, one, two));
        config.change(ConfigCommands.join(Map.of(1L, one.addresses, 2L, two.addresses)));
    }

    @AfterAll
    static void stop() {
        List.of(one, two, config).forEach(ReferenceGroup::close);
    }

    private static ServerDefinition shard(long gid, GroupPosition position) {
        Implementations code = ReferenceGroup.codeWith(new TransactionFactory());
        return new ShardLayers(
                        code.raft(),
                        code.service(),
                        code.kvStore(),
                        CODE.speaking(PROTOCOLS.get(gid)).around(code.shard()))
                .define(gid, position, config.addresses, ShardOptions.DEFAULT);
    }

    private static KeyValueStore open(TxnLayer layer) {
        Destination cluster = Destination.sharded(config.addresses);
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(LONG);
        return KeyValueStore.open(
                () -> cluster.createClient(ReferenceGroup.codeWith(layer.transactions()), options),
                () -> cluster.createTxnClient(() -> layer, options),
                1,
                LONG);
    }

    @Test
    void aTransactionOfOtherCodeIsRefusedAndChangesNothing() {
        String first = keyIn(0, "refused");
        String second = keyIn(1, "refused");
        try (KeyValueStore store = open(CODE.speaking("1a"))) {
            for (Transaction each : List.of(
                    Transaction.EMPTY.put(first, "v"),
                    Transaction.EMPTY.put(first, "v").put(second, "v"))) {
                assertThat(store.execute(each).join())
                        .isEqualTo(new TxnResult.Unsupported(TxnClient.NOT_THE_REFERENCE));
            }
            assertThatThrownBy(() -> store.compareAndSet(keyIn(5, "refused"), Optional.empty(), "v"))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining(TxnClient.OTHER_CODE);
            assertThat(store.get(first)).isEmpty();
            assertThat(store.get(second)).isEmpty();
        }
    }

    @Test
    void aClientChangesToTheProtocolOfTheGroupThatOwnsItsKeys() {
        List<String> requested = new CopyOnWriteArrayList<>();
        TxnLayer adapting = CODE.speaking("1a").orSpeaking(version -> {
            requested.add(version);
            return Optional.of(new TransactionFactory());
        });
        try (KeyValueStore store = open(adapting)) {
            for (int bucket : List.of(0, 1, 5)) {
                String key = keyIn(bucket, "changed");
                assertThat(store.transact(Transaction.EMPTY.append(key, "x").put(keyIn(bucket + 2, "changed"), "y")))
                        .isInstanceOf(TxnResult.Committed.class);
                assertThat(store.get(key)).contains("x");
            }
        }
        assertThat(requested).containsExactly(TxnLayer.REFERENCE, "2b");
    }

    @Test
    @Tag("ci")
    void aTransactionOnGroupsWithDifferentCodeIsRefusedAndLeavesNoLock() {
        String first = keyIn(0, "mixed");
        String second = keyIn(5, "mixed");
        for (String protocol : List.of(TxnLayer.REFERENCE, "2b")) {
            try (KeyValueStore store = open(CODE.speaking(protocol))) {
                assertThat(store.execute(Transaction.EMPTY.put(first, "v").put(second, "v"))
                                .join())
                        .isInstanceOf(TxnResult.Unsupported.class);
                assertThat(store.get(first)).isEmpty();
                assertThat(store.get(second)).isEmpty();
            }
        }
    }

    @Test
    void aRequestWithoutAProtocolIsExecuted() {
        try (KeyValueStore store = open(CODE)) {
            assertThat(store.compareAndSet(keyIn(5, "unnamed"), Optional.empty(), "v"))
                    .isTrue();
        }
    }

    /** A refusal says that nothing was changed. */
    @Test
    @Tag("ci")
    void theRetryOfARequestThatWasExecutedBeforeTheCodeChangedIsNotRefused() throws Exception {
        String key = keyIn(5, "retried");
        TxnRequest run = TxnMessages.run(Transaction.EMPTY.append(key, "x").operations()).toBuilder()
                .setProtocol("2b")
                .build();
        ShardRequest.Builder request = ShardRequest.newBuilder()
                .setClientId(7)
                .setSequence(1)
                .setCommand(TxnCommands.wrap(Keys.ofText(key), run));
        TxnReply executed = sendToTwo(request.build());
        try {
            restartTwo("3c");
            assertThat(sendToTwo(request.build())).isEqualTo(executed).matches(reply -> !reply.getRefused());
            assertThat(sendToTwo(request.setSequence(2).build()).getProtocol()).isEqualTo("3c");
        } finally {
            restartTwo("2b");
        }
    }

    private static void restartTwo(String protocol) throws Exception {
        two.close();
        PROTOCOLS.put(2L, protocol);
        ReferenceGroup.start(List.of(two));
    }

    private static TxnReply sendToTwo(ShardRequest request) {
        try (GrpcCalls calls = new GrpcCalls(RequiredCluster.ANY, LONG)) {
            return TxnCommands.replyIn(calls.poll(
                            () -> calls.call(two.addresses.get(0), ShardKvServiceGrpc.getDoCommandMethod(), request)
                                    .join()
                                    .filter(reply -> reply.getError() == ErrorCode.OK),
                            Optional::isPresent)
                    .orElseThrow());
        }
    }
}
