// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.protobuf.ByteString;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.options.ClientLayerOptions;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.Operation;
import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Executes commands of the key-value store and prints the results. Has the options that all these commands share. */
@Command(sortOptions = false)
final class KvCommandRunner extends CommandOutput {
    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private ClientLayerOptions layers;

    private boolean printsNewline = true;

    /** Prints the value of a key; without a newline if {@code raw}. Returns the exit code. */
    int get(String key, boolean raw) {
        printsNewline = !raw;
        return execute(Operation.GET, key, ByteString.EMPTY);
    }

    /** Executes a command and prints its result. Returns the exit code. */
    int execute(Operation operation, String key, ByteString value) {
        try (ClusterConnection cluster = connection.open(layers, KvClientOptions.DEFAULT, 1)) {
            KvResult result = cluster.execute(KvCommands.command(operation, ByteString.copyFromUtf8(key), value));
            return print(result, operation, key);
        }
    }

    private int print(KvResult result, Operation operation, String key) {
        return switch (result) {
            case KvResult.Done _ -> ExitCode.OK;
            case KvResult.Found found -> printValue(found.value().toByteArray());
            case KvResult.NoSuchKey _ -> printError(Text.format("cluster.no-such-key", key));
            case KvResult.TooLarge tooLarge -> {
                printNotice(Text.format("cluster.too-large", tooLarge.limitBytes()));
                yield ExitCode.CANNOT_START;
            }
            case KvResult.GaveUp gaveUp ->
                printError(
                        operation == Operation.GET
                                ? Text.format("cluster.read-timed-out", connection.timeoutSeconds(), gaveUp.reason())
                                : Text.format("cluster.write-timed-out", connection.timeoutSeconds(), gaveUp.reason()));
        };
    }

    private int printValue(byte[] value) {
        PrintStream out = System.out; // a byte stream, so that the value is printed unchanged
        out.write(value, 0, value.length);
        if (printsNewline) {
            out.println();
        }
        boolean hasFailed = out.checkError(); // also flushes
        return hasFailed ? printError(Text.format("cluster.output-failed")) : ExitCode.OK;
    }

    private int printError(String line) {
        printNotice(line);
        return ExitCode.FAILURE;
    }
}
