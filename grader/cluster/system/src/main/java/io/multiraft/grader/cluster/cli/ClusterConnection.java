// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.protobuf.ByteString;
import io.multiraft.client.KeyValueStore;
import io.multiraft.config.ConfigCommands;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.export.CheckedImport;
import io.multiraft.grader.export.KeySource;
import io.multiraft.grader.listing.KeyLister;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A cluster that executes the commands of {@code ./lab kv}. Tells the user what a slow command is waiting for. */
record ClusterConnection(Destination target, KeyValueStore store, int timeoutSeconds, Consumer<String> notices)
        implements KeySource, CheckedImport.Target {

    /** For many commands at once, and for large replies: an early retry would only add to the load. */
    static final KvClientOptions BULK_OPTIONS = new KvClientOptions(
            Duration.ofSeconds(1), KvClientOptions.DEFAULT.backoff(), KvClientOptions.DEFAULT.deadline());

    KvResult execute(KvCommand command) {
        return await(command.getKey(), start(command));
    }

    @Override
    public CompletableFuture<KvResult> start(KvCommand command) {
        return store.execute(command);
    }

    TxnResult transact(Transaction transaction) {
        List<ByteString> keys =
                transaction.operations().stream().map(TxnOperation::getKey).toList();
        return withNotice(keys, () -> BlockingKvClient.await(store.execute(transaction), TxnResult.Unknown::new));
    }

    @Override
    public KvResult await(ByteString key, Future<KvResult> result) {
        return result.isDone()
                ? BlockingKvClient.await(result)
                : withNotice(List.of(key), () -> BlockingKvClient.await(result));
    }

    private <T> T withNotice(List<ByteString> keys, Supplier<T> command) {
        return WaitingNotice.execute(command, timeoutSeconds, () -> target.findMissing(keys), notices);
    }

    @Override
    public int bucketCount() {
        if (!target.isSharded()) {
            return 1;
        }
        try (BlockingConfigClient client = BlockingConfigClient.open(target, Duration.ofSeconds(timeoutSeconds))) {
            return withNotice(List.of(), () -> client.query(ConfigCommands.LATEST))
                    .buckets()
                    .size();
        }
    }

    @Override
    public List<String> list(SortedSet<Integer> buckets, KeyLister lister) {
        IntStream.range(0, lister.bucketCount())
                .filter(bucket -> buckets.isEmpty() || buckets.contains(bucket))
                .forEach(bucket -> {
                    lister.awaitTransactions(bucket, this::execute);
                    lister.list(bucket, this::execute);
                });
        return List.of();
    }

    @Override
    public void close() {
        store.close();
    }
}
