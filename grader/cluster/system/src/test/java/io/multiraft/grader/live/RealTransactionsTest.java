// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import io.multiraft.client.KeyValueStore;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.cluster.ProcessLayers;
import io.multiraft.grader.cluster.ReferenceGroup;
import io.multiraft.grader.cluster.cli.KvCommand;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.NodeContext;
import io.multiraft.shard.ShardOptions;
import io.multiraft.solutions.lab4.TransactionFactory;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.layer.NoTransactions;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The bank, the library and the commands against real servers, whose transactions a test can break. */
@Tag("ci")
class RealTransactionsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final BreakableTransactions TRANSACTIONS = new BreakableTransactions();
    private static final Implementations CODE = ReferenceGroup.codeWith(TRANSACTIONS);

    /** The replies to two PREPAREs, and to DECIDE. */
    private static final int AT_THE_COMMIT = 3;

    private static ReferenceGroup configServers;
    private static ReferenceGroup group;
    private static KeyValueStore store;

    @TempDir
    static Path folder;

    /** The reference, whose coordinators send other requests or none. */
    private static final class BreakableTransactions implements TxnFactory {
        private final TxnFactory reference = new TransactionFactory();
        private volatile boolean discardsWrites;
        private volatile boolean recovers = true;

        @Override
        public TxnParticipant participant(KvLimits limits) {
            return reference.participant(limits);
        }

        @Override
        public TxnCoordinator coordinator(NodeContext context, Buckets buckets, KvClientOptions options) {
            Buckets broken = new Buckets() {
                @Override
                public int bucketOf(ByteString key) {
                    return buckets.bucketOf(key);
                }

                @Override
                public long newId() {
                    return buckets.newId();
                }

                @Override
                public void send(int bucket, TxnRequest request, Consumer<TxnReply> onReply) {
                    if (discardsWrites && request.getType() == TxnRequest.Type.FINISH) {
                        buckets.send(bucket, TxnMessages.finish(request.getId(), false), onReply);
                    } else if (recovers || context.self().text().equals(Links.CLIENTS)) {
                        buckets.send(bucket, request, onReply);
                    }
                }
            };
            return reference.coordinator(context, broken, options);
        }
    }

    @BeforeAll
    static void startCluster() throws Exception {
        configServers = new ReferenceGroup(folder, 1, ReferenceGroup::config);
        group = new ReferenceGroup(
                folder,
                1,
                position -> ProcessLayers.shardServer(CODE)
                        .define(1, position, configServers.addresses, ShardOptions.DEFAULT));
        ReferenceGroup.start(List.of(configServers, group));
        configServers.change(ConfigCommands.join(Map.of(1L, group.addresses)));
        store = KeyValueStore.connect(configServers.addresses.get(0).text(), TIMEOUT);
    }

    @AfterEach
    void repair() {
        TRANSACTIONS.discardsWrites = false;
        TRANSACTIONS.recovers = true;
    }

    @AfterAll
    static void stopCluster() {
        store.close();
        group.close();
        configServers.close();
    }

    private static Bank newBank(long seed) {
        Destination cluster = Destination.sharded(configServers.addresses);
        KvClientOptions options = KvClientOptions.DEFAULT.withDeadline(TIMEOUT);
        return new Bank(() -> cluster.createTxnClient(CODE::transactions, options), seed);
    }

    private static void check(Bank bank, Duration limit) throws InterruptedException {
        bank.checkAtRest(Config.DEFAULT_BUCKETS, get -> store.execute(get).join(), limit.toSeconds());
    }

    private static String kv(int exitCode, String... arguments) {
        StringWriter errors = new StringWriter();
        CommandLine command = new CommandLine(new KvCommand()).setErr(new PrintWriter(errors));
        assertThat(command.execute(ObjectArrays.concat(arguments, "--config=" + configServers.addresses.get(0))))
                .as("%s", errors)
                .isEqualTo(exitCode);
        return errors.toString();
    }

    @Test
    void theBankNoticesHalfATransfer() throws InterruptedException {
        try (Bank bank = newBank(1)) {
            bank.openAccounts();
            TRANSACTIONS.discardsWrites = true;
            bank.transfer(0, 0, 1, CrashingTxnClient.NEVER);

            assertThatThrownBy(() -> check(bank, TIMEOUT))
                    .isInstanceOf(Violation.class)
                    .hasMessageContaining("instead of 600");
        }
    }

    @Test
    void theBankNoticesWhatACrashedClientHasLeftAndAnExportWaitsForIt() throws InterruptedException {
        try (Bank bank = newBank(2)) {
            bank.openAccounts();
            TRANSACTIONS.recovers = false;
            bank.transfer(0, 0, 1, AT_THE_COMMIT);
            assertThatThrownBy(() -> check(bank, Duration.ZERO))
                    .isInstanceOf(Violation.class)
                    .hasMessageContaining("unfinished transactions");

            TRANSACTIONS.recovers = true;
            Path export = folder.resolve("export");
            kv(0, "export", export.toString());

            assertThat(export)
                    .content()
                    .contains("2/0\",\"value\":\"67 after 1", "2/1\",\"value\":\"133 after 1")
                    .doesNotContain("txn");
            check(bank, TIMEOUT);
            assertThat(bank.counts()).containsEntry("crashed", 1L).containsEntry("audits", 1L);
        }
    }

    @Test
    void aTransactionThatFailsOrIsRefusedChangesNothing() {
        store.put("a", "1");
        store.put("full", "x".repeat(KvLimits.DEFAULT.maxValueBytes()));

        assertThat(kv(1, "txn", "put", "a", "2", "expect-missing", "full")).contains("operation 2: full exists");
        assertThat(kv(2, "txn", "put", "a", "2", "append", "full", "x")).contains("524288");
        assertThat(kv(2, "txn", "put", "a", "2", "get", "full", "get", "full")).contains("614400");
        assertThat(kv(2, "txn", "put", "a", "2", "get", "k".repeat(4097))).contains("4096");
        assertThat(kv(2, ("txn" + " put a 2".repeat(129)).split(" ", -1))).contains("128");

        assertThat(store.compareAndSet("a", "2", "3")).isFalse();
        assertThat(store.compareAndSet("a", "1", "3")).isTrue();
        assertThat(store.get("a")).contains("3");
    }

    @Test
    void codeWithoutTransactionsHasNoBank() {
        ImplementationChoice reference = ImplementationChoice.all("reference");
        assertThat(Bank.missingStep(CODE, reference)).isEmpty();
        assertThat(Bank.missingStep(ReferenceGroup.codeWith(new NoTransactions()), reference))
                .contains("4E");
    }
}
