// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.KvHistoryChecker;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.ConfigHistoryChecker;
import io.multiraft.grader.check.config.VersionRules;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.check.txn.TxnHistoryChecker;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.describe.Fact;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.runfile.Harm;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Checks the results that clients get, and finds the harms that they show. */
final class ClientHistory {
    private static final long MAX_SEARCH_STEPS = 1_000_000;

    private final Findings findings;
    private final SystemKind system;
    private final TxnHistoryChecker transactions = new TxnHistoryChecker();
    private final KvHistoryChecker store = new KvHistoryChecker();
    private final ConfigHistoryChecker configs = new ConfigHistoryChecker(SystemKind.BUCKETS, VersionRules.STORED);
    private final List<KvCommand> commands = new ArrayList<>();
    /** The changes of the configuration that were sent and not refused. Each may create one version. */
    private long changes;

    private int pendingConfigCommands;

    ClientHistory(Findings findings, SystemKind system) {
        this.system = system;
        this.findings = findings;
    }

    ConfigHistoryChecker configs() {
        return configs;
    }

    /** Records a call. Returns what records its result. */
    Consumer<Object> recordCall(int client, Transaction transaction, LongSupplier clock) {
        int number = transactions.recordCall(client, transaction, clock.getAsLong());
        return result -> {
            transactions.recordReturn(number, (TxnResult) result, clock.getAsLong());
            checkTransactions(client, Lists.transform(transaction.operations(), TxnOperation::getKey));
        };
    }

    /** The result of a client, and the values of its keys on the leaders. */
    private static List<String> partsOf(int client, List<ByteString> keys) {
        List<String> parts = new ArrayList<>();
        parts.add(Findings.part("c" + client, "result"));
        for (ByteString key : keys) {
            int bucket = Key2BucketID.of(key, SystemKind.BUCKETS);
            parts.add(Findings.part(Findings.LEADERS, Fact.idOfValue(RunNames.word(key))));
            parts.add(Findings.part(Findings.LEADERS, "key:" + bucket + ":" + RunNames.word(key)));
        }
        return parts;
    }

    private void checkTransactions(int client, List<ByteString> keys) {
        try {
            transactions.check();
        } catch (Violation found) {
            findings.add(
                    Harm.NOT_SERIALIZABLE, found.property(), found.finding().facts(), partsOf(client, keys));
        }
    }

    /** Records a call. Returns what records its result. */
    Consumer<Object> recordCall(int client, KvCommand command, LongSupplier clock) {
        if (system == SystemKind.TRANSACTIONS) {
            int number = transactions.recordCall(client, command, clock.getAsLong());
            return result -> {
                transactions.recordReturn(number, (KvResult) result, clock.getAsLong());
                checkTransactions(client, List.of(command.getKey()));
            };
        }
        commands.add(command);
        int operation = store.recordCall(client, command, clock.getAsLong());
        return result -> {
            if (findings.passes(() -> store.recordReturn(operation, (KvResult) result, clock.getAsLong()))
                    && !(result instanceof KvResult.GaveUp)
                    && (command.getOperation() == Operation.GET || command.getOperation() == Operation.DELETE)) {
                findings.passes(store::checkLinearizable);
                if (command.getOperation() == Operation.GET
                        && findings.violation().isPresent()) {
                    findHarm(client, operation, (KvResult) result);
                }
            }
        };
    }

    /** Judges a read against the writes alone, so that an earlier wrong read does not count against it. */
    private void findHarm(int client, int read, KvResult result) {
        var history = store.history();
        ByteString key = commands.get(read).getKey();
        var relevant = IntStream.range(0, commands.size())
                .filter(i -> commands.get(i).getKey().equals(key))
                .filter(i -> i == read || commands.get(i).getOperation() != Operation.GET)
                .mapToObj(history.operations()::get)
                .toList();
        if (!(new RecordedHistory<>(new KvModel(), relevant, history.timeFormat())
                        .checkPrefixIfUndecided(MAX_SEARCH_STEPS)
                instanceof Verdict.NotLinearizable)) {
            return;
        }
        Optional<String> repeated = result instanceof KvResult.Found found
                ? repeatedAppend(key, found.value().toStringUtf8())
                : Optional.empty();
        Text value = result instanceof KvResult.Found found
                ? TxnText.value(Optional.of(found.value()))
                : ResultText.of(result);
        Text returned = Text.of("explore.get-returned", "c" + client, TxnText.key(key), value);
        List<String> parts = partsOf(client, List.of(key));
        if (repeated.isPresent()) {
            findings.add(
                    Harm.DOUBLE_APPEND,
                    Property.EXACTLY_ONCE,
                    Text.of("explore.double-append", returned, repeated.get()),
                    parts);
            return;
        }
        Text facts = Text.of("explore.stale-read", returned);
        findings.add(Harm.STALE_READ, Property.LINEARIZABILITY, facts, parts);
        if (result instanceof KvResult.NoSuchKey) {
            findings.add(Harm.LOST_WRITE, Property.LINEARIZABILITY, facts, parts);
        }
    }

    private Optional<String> repeatedAppend(ByteString key, String value) {
        return commands.stream()
                .filter(command -> command.getOperation() == Operation.APPEND
                        && command.getKey().equals(key))
                .map(command -> command.getValue().toStringUtf8())
                .filter(appended -> value.indexOf(appended) != value.lastIndexOf(appended))
                .max(Comparator.comparingInt(String::length));
    }

    /** Records a call. Returns what records its result. */
    Consumer<Object> recordCall(String client, ConfigCommand command) {
        ConfigHistoryChecker.Operation operation = configs.recordCall(command);
        pendingConfigCommands++;
        changes += command.hasQuery() ? 0 : 1;
        return result -> {
            findings.passes(() -> operation.recordReturn((ConfigResult) result));
            // only there does an oracle pass each configuration of the servers to the checker
            if (--pendingConfigCommands == 0 && system == SystemKind.CONFIG) {
                findings.passes(configs::checkHistory);
            }
            changes -= result instanceof ConfigResult.Refused && !command.hasQuery() ? 1 : 0;
            if (configs.latestKnownVersion() > changes) {
                findings.add(
                        Harm.EXTRA_VERSION,
                        Property.EXACTLY_ONCE,
                        Text.of("explore.extra-version", client, configs.latestKnownVersion(), changes),
                        List.of(
                                Findings.part(client, "result"),
                                Findings.part(Findings.LEADERS, "version:" + configs.latestKnownVersion())));
            }
        };
    }
}
