// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.protobuf.ByteString;
import io.multiraft.grader.cluster.RepositoryClients;
import io.multiraft.grader.export.JsonLine;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.options.ClientLayerOptions;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Executes {@code ./lab kv txn}, and has its options. The first line of the output names the outcome, for scripts. */
@Command(sortOptions = false)
final class TxnRunner extends CommandOutput {
    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private ClientLayerOptions layers;

    /** Returns the exit code. */
    int execute(Transaction transaction) {
        try (ClusterConnection cluster = connection.openForTransactions(layers)) {
            return print(cluster.transact(transaction), transaction.operations());
        } catch (IncompleteException e) {
            return printFailure("aborted", Text.verbatim(e.getMessage()));
        }
    }

    private int print(TxnResult result, List<TxnOperation> operations) {
        return switch (result) {
            case TxnResult.Committed committed ->
                printReads(operations, committed.values().iterator());
            case TxnResult.ConditionFailed failed -> {
                TxnOperation condition = operations.get(failed.position());
                yield printFailure(
                        "condition-failed",
                        Text.of(
                                condition.hasValue() ? "cluster.txn-other-value" : "cluster.txn-key-exists",
                                failed.position() + 1,
                                JsonLine.formatKey(condition.getKey())));
            }
            case TxnResult.Aborted aborted -> printFailure("aborted", Text.of("cluster.txn-aborted", aborted.reason()));
            case TxnResult.Unknown unknown -> printFailure("unknown", Text.of("cluster.txn-unknown", unknown.reason()));
            case TxnResult.TooLarge tooLarge ->
                printRefusal(Text.of(
                        tooLarge.limitBytes() >= Transaction.MAX_BYTES ? "cluster.txn-too-large" : "cluster.too-large",
                        tooLarge.limitBytes()));
            case TxnResult.TooManyOperations tooMany -> printRefusal(Text.of("cluster.txn-too-long", tooMany.limit()));
            case TxnResult.Unsupported unsupported -> printRefusal(RepositoryClients.explain(unsupported));
        };
    }

    private int printRefusal(Text reason) {
        printFailure("refused", reason);
        return ExitCode.CANNOT_START;
    }

    private int printReads(List<TxnOperation> operations, Iterator<Optional<ByteString>> values) {
        printResultLine("committed");
        for (TxnOperation operation : operations) {
            if (operation.getKind() == TxnOperation.Kind.GET) {
                printResultLine(JsonLine.formatRead(operation.getKey(), values.next()));
            }
        }
        if (System.out.checkError()) {
            printNotice(Text.format("cluster.txn-output-failed"));
            return ExitCode.FAILURE;
        }
        return ExitCode.OK;
    }

    private int printFailure(String outcome, Text reason) {
        printResultLine(outcome);
        printNotice(reason.shown());
        return ExitCode.FAILURE;
    }

    /** In UTF-8 whatever the locale is, like an export. */
    private static void printResultLine(String line) {
        System.out.writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8));
        System.out.flush();
    }
}
