// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.google.common.base.Stopwatch;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.listing.UnfinishedTransactions;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.NoTransactions;
import io.multiraft.txn.layer.TxnClient;
import io.multiraft.txn.layer.TxnCommands;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that transfer money between a few accounts, audit all of them, and sometimes crash (book, chapter 7). Its
 * methods throw a {@link Violation} if a check fails.
 */
final class Bank implements AutoCloseable {
    private static final int ACCOUNTS = 6;
    private static final int CLIENTS = 3;
    private static final long RANDOM_STREAM = 0x42414E4B;
    private static final int MAX_THINK_MILLIS = 100;
    private static final int AUDIT_PERMILLE = 200;

    /** A crash blocks its accounts for seconds. With more crashes, little else would happen. */
    private static final int TRANSFERS_PER_CRASH = 12;

    /** In the protocol of the handout, two buckets hold something of a transfer until its fifth request. */
    private static final int LAST_CRASH_POINT = 4;

    private final long seed;
    private final List<String> accounts;
    private final LiveClients<CrashingTxnClient> clients;
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final AtomicLong transfers = new AtomicLong();
    private final AtomicLong possiblyCommitted = new AtomicLong();

    /** Creates the clients, which send nothing yet. */
    Bank(Supplier<TxnClient> newClient, long seed) {
        this.seed = seed;
        this.accounts = IntStream.range(0, ACCOUNTS)
                .mapToObj(number -> "bank/" + seed + "/" + number)
                .toList();
        this.clients = new LiveClients<>(
                "Bank client", new Address(Links.CLIENTS), CLIENTS, () -> new CrashingTxnClient(newClient));
        Stream.of("committed", "condition-failed", "aborted", "unknown", "crashed", "audits")
                .forEach(kind -> counts.put(kind, 0L));
    }

    /** The first step of transactions that {@code code}, which was compiled from {@code choice}, lacks. */
    static Optional<String> missingStep(Implementations code, ImplementationChoice choice) {
        LayerCompiler compiler = new LayerCompiler(LabHome.path());
        return Stream.of("4E", "4F", "4G")
                .filter(step -> code.factory(TxnFactory.class) instanceof NoTransactions
                        || compiler.unfinishedSteps(choice, Layer.SHARD).contains(step))
                .findFirst();
    }

    void openAccounts() throws InterruptedException {
        Transaction opening = Transaction.EMPTY;
        for (String account : accounts) {
            // an attempt without a result may still take effect, and must not undo transfers then
            opening = opening.expectMissing(account).put(account, BankAccount.NEW.text());
        }
        Stopwatch waiting = Stopwatch.createStarted();
        TxnResult result = execute(0, opening);
        while (!(result instanceof TxnResult.Committed || result instanceof TxnResult.ConditionFailed)) {
            pauseOrFail(waiting, LiveRun.TIMEOUT_SECONDS, "the bank cannot open its accounts: " + result);
            result = execute(0, opening);
        }
    }

    /** Starts a thread for each client. */
    void start(Consumer<Violation> onViolation) {
        for (int number = 0; number < CLIENTS; number++) {
            int client = number;
            SimRandom random = SimRandom.of(seed, RANDOM_STREAM, client);
            clients.repeat(() -> act(client, random), onViolation);
        }
    }

    private void act(int client, SimRandom random) throws InterruptedException {
        if (random.chancePermille(AUDIT_PERMILLE)) {
            audit(client);
        } else {
            int from = random.nextInt(ACCOUNTS);
            int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
            boolean crashes = transfers.getAndIncrement() % TRANSFERS_PER_CRASH == CLIENTS;
            transfer(client, from, to, crashes ? 1 + random.nextInt(LAST_CRASH_POINT) : CrashingTxnClient.NEVER);
        }
        Thread.sleep(random.nextInt(MAX_THINK_MILLIS));
    }

    /** Reads two accounts. Then moves a third of the first balance, on condition that neither has changed. */
    void transfer(int client, int from, int to, int crashAtReply) {
        Optional<List<BankAccount>> both = read(client, List.of(accounts.get(from), accounts.get(to)));
        if (both.isEmpty()) {
            return;
        }
        BankAccount source = both.get().get(0);
        BankAccount target = both.get().get(1);
        long amount = source.balance() / 3;
        Transaction transfer = Transaction.EMPTY
                .expect(accounts.get(from), source.text())
                .expect(accounts.get(to), target.text())
                .put(accounts.get(from), source.plus(-amount).text())
                .put(accounts.get(to), target.plus(amount).text());
        possiblyCommitted.incrementAndGet();
        execute(client, transfer, crashAtReply).ifPresentOrElse(this::countTransfer, () -> count("crashed"));
    }

    private void countTransfer(TxnResult result) {
        if (result instanceof TxnResult.Committed) {
            count("committed");
        } else if (result instanceof TxnResult.Unknown) {
            count("unknown");
        } else {
            possiblyCommitted.decrementAndGet();
            count(result instanceof TxnResult.ConditionFailed ? "condition-failed" : "aborted");
        }
    }

    /** Returns whether the accounts could be read. */
    private boolean audit(int client) {
        long committedBefore = counts().get("committed");
        Optional<List<BankAccount>> all = read(client, accounts);
        if (all.isPresent()) {
            BankAccount.audit(all.get(), committedBefore, possiblyCommitted.get());
            count("audits");
        }
        return all.isPresent();
    }

    private Optional<List<BankAccount>> read(int client, List<String> keys) {
        Transaction reads = Transaction.EMPTY;
        for (String key : keys) {
            reads = reads.get(key);
        }
        if (!(execute(client, reads) instanceof TxnResult.Committed committed)) {
            return Optional.empty();
        }
        // not texts(), which throws if faulty code has stored bytes that are no text
        List<Optional<String>> texts = committed.values().stream()
                .map(value -> value.map(ByteString::toStringUtf8))
                .toList();
        if (committed.values().size() != keys.size()) {
            throw new Violation(
                    Property.PROTOCOL, "A transaction with " + keys.size() + " Gets has returned " + texts + ".");
        }
        return Optional.of(texts.stream().map(BankAccount::parse).toList());
    }

    private TxnResult execute(int client, Transaction transaction) {
        return execute(client, transaction, CrashingTxnClient.NEVER).orElseThrow();
    }

    private Optional<TxnResult> execute(int client, Transaction transaction, int crashAtReply) {
        return clients.call(
                client, LiveRun.TIMEOUT_SECONDS, (node, onResult) -> node.execute(transaction, crashAtReply, onResult));
    }

    /** Begins no more transfers, and waits for those in progress. */
    void stop() throws InterruptedException {
        clients.stop();
    }

    /**
     * Waits until the servers have removed all locks and records by themselves, and then audits the accounts.
     *
     * @param store executes plain commands
     */
    void checkAtRest(int bucketCount, Function<KvCommand, KvResult> store, long limitSeconds)
            throws InterruptedException {
        Stopwatch waiting = Stopwatch.createStarted();
        for (int bucket = 0; bucket < bucketCount; bucket++) {
            ByteString key = TxnCommands.keyIn(bucket, bucketCount);
            for (Optional<String> left = findLeftovers(key, store);
                    left.isPresent();
                    left = findLeftovers(key, store)) {
                pauseOrFail(waiting, limitSeconds, "bucket " + bucket + " " + left.get());
            }
        }
        while (!audit(0)) {
            pauseOrFail(waiting, limitSeconds, "no audit of the bank commits");
        }
    }

    private static Optional<String> findLeftovers(ByteString key, Function<KvCommand, KvResult> store) {
        try {
            UnfinishedTransactions left = UnfinishedTransactions.inBucketOf(key, store);
            return left.isEmpty()
                    ? Optional.empty()
                    : Optional.of("still has unfinished transactions (locks: "
                            + left.lockedKeys().size() + ", records: " + left.recordCount() + ")");
        } catch (IncompleteException e) {
            return Optional.of("cannot be read: " + e.getMessage());
        }
    }

    private static void pauseOrFail(Stopwatch waiting, long limitSeconds, String problem) throws InterruptedException {
        if (waiting.elapsed().toSeconds() >= limitSeconds) {
            throw new Violation(
                    Property.LIVENESS, "There has been no fault for " + limitSeconds + " s, but " + problem + ".");
        }
        Thread.sleep(MAX_THINK_MILLIS);
    }

    private synchronized void count(String kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    /** The number of transfers by outcome, and that of audits. */
    synchronized Map<String, Long> counts() {
        return new LinkedHashMap<>(counts);
    }

    @Override
    public void close() {
        clients.close();
    }
}
