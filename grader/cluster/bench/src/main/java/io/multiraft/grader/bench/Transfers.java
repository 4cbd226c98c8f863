// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.RepositoryClients;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A load of transfers. Each reads two accounts with plain Gets, and changes both on condition that they are the same. */
record Transfers(LabClients clients, LoadGenerator load, int accountCount) {
    /** The length of a balance. */
    static final int VALUE_BYTES = Long.BYTES;

    /** Sets all balances to 0. Throws a {@link CannotRunException} if that fails, or if the code has no transactions. */
    void openAccounts() {
        Transaction sample = Transaction.EMPTY;
        for (int number = 0; number < Math.min(accountCount, 5); number++) {
            sample = sample.with(TxnOperation.Kind.GET, account(number), Optional.empty());
        }
        requireSupport(sample);
        load.forEachKey(
                "cannot open the accounts",
                number -> load.taskOf(KvCommands.command(Operation.PUT, account(number), encode(0))));
    }

    private void requireSupport(Transaction sample) {
        CompletableFuture<TxnResult> result = clients.host()
                .call(0, (node, onResult) -> clients.txnClients().get(0).execute(sample, onResult));
        if (result.join() instanceof TxnResult.Unsupported unsupported) {
            throw new CannotRunException(RepositoryClients.explain(unsupported).shown());
        }
    }

    /** The sum of all balances, which is 0 when no transfer is in progress. */
    long total() {
        AtomicLong total = new AtomicLong();
        load.forEachKey(
                "cannot read the accounts",
                number -> (client, onResult, onConflict) -> read(client, number, onResult, balance -> {
                    total.addAndGet(balance);
                    onResult.accept(new KvResult.Done());
                }));
        return total.get();
    }

    /** A {@link LoadGenerator.Task} with two random accounts. */
    void transfer(int client, Consumer<KvResult> onResult, Runnable onConflict) {
        int from = ThreadLocalRandom.current().nextInt(accountCount);
        int to = (from + ThreadLocalRandom.current().nextInt(1, accountCount)) % accountCount;
        Consumer<TxnResult> report = result -> {
            if (result instanceof TxnResult.ConditionFailed) {
                onConflict.run();
            } else {
                onResult.accept(
                        result instanceof TxnResult.Committed
                                ? new KvResult.Done()
                                : new KvResult.GaveUp(result.toString()));
            }
        };
        read(client, from, onResult, source -> {
            Transaction debit = withChange(Transaction.EMPTY, from, source, -1);
            read(
                    client,
                    to,
                    onResult,
                    target -> clients.txnClients().get(client).execute(withChange(debit, to, target, 1), report));
        });
    }

    private void read(int client, int number, Consumer<KvResult> onError, LongConsumer onBalance) {
        clients.execute(client, KvCommands.command(Operation.GET, account(number), ByteString.EMPTY), result -> {
            if (result instanceof KvResult.Found found && found.value().size() == VALUE_BYTES) {
                onBalance.accept(Longs.fromByteArray(found.value().toByteArray()));
            } else {
                onError.accept(
                        result instanceof KvResult.GaveUp
                                ? result
                                : new KvResult.GaveUp("account " + number + " has no balance"));
            }
        });
    }

    private Transaction withChange(Transaction transaction, int number, long balance, int change) {
        return transaction
                .with(TxnOperation.Kind.EXPECT, account(number), Optional.of(encode(balance)))
                .with(TxnOperation.Kind.PUT, account(number), Optional.of(encode(balance + change)));
    }

    private static ByteString encode(long balance) {
        return ByteString.copyFrom(Longs.toByteArray(balance));
    }

    private ByteString account(int number) {
        return load.workload().key(number);
    }
}
