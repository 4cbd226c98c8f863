// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads and writes keys of a running cluster. */
@Command(
        name = "kv",
        headerHeading = "Example: ./lab kv put greeting hello" + ClusterCommand.NEEDS_CLUSTER,
        description = "Read and write keys of a running cluster.",
        mixinStandardHelpOptions = true)
public final class KvCommand {
    private static final String KEY = "The key.";
    private static final String VALUE = "The value. Default: everything from standard input.";

    /** Longer values do not fit into a gRPC message, even if the server is configured to accept them. */
    private static final int MAX_BYTES = 3 << 20;

    @Command(
            name = "get",
            headerHeading = "Example: ./lab kv get greeting" + ClusterCommand.NEEDS_CLUSTER,
            description = "Print the value of a key. The exit code is 1 if the key does not exist.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int get(
            @Parameters(paramLabel = "KEY", description = KEY) String key,
            @Option(
                            names = "--raw",
                            description = "Print exactly the bytes of the value, without a newline after them.")
                    boolean raw,
            @Mixin KvCommandRunner runner) {
        return runner.get(key, raw);
    }

    @Command(
            name = "put",
            headerHeading = "Example: ./lab kv put greeting hello" + ClusterCommand.NEEDS_CLUSTER,
            description = "Set the value of a key.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int put(
            @Parameters(index = "0", paramLabel = "KEY", description = KEY) String key,
            @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = VALUE) String value,
            @Mixin KvCommandRunner runner) {
        return runner.execute(Operation.PUT, key, bytesOf(value));
    }

    @Command(
            name = "append",
            headerHeading = "Example: ./lab kv append greeting ,world" + ClusterCommand.NEEDS_CLUSTER,
            description = "Append to the value of a key. A missing key is treated as an empty value.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int append(
            @Parameters(index = "0", paramLabel = "KEY", description = KEY) String key,
            @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = VALUE) String value,
            @Mixin KvCommandRunner runner) {
        return runner.execute(Operation.APPEND, key, bytesOf(value));
    }

    @Command(
            name = "delete",
            headerHeading = "Example: ./lab kv delete greeting" + ClusterCommand.NEEDS_CLUSTER,
            description = "Delete a key.",
            mixinStandardHelpOptions = true,
            sortOptions = false)
    int delete(@Parameters(paramLabel = "KEY", description = KEY) String key, @Mixin KvCommandRunner runner) {
        return runner.execute(Operation.DELETE, key, ByteString.EMPTY);
    }

    private static ByteString bytesOf(String value) {
        ByteString bytes = value == null ? standardInput() : ByteString.copyFromUtf8(value);
        if (bytes.size() > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "the value is too large: the limit is " + KvLimits.DEFAULT.maxValueBytes() + " bytes");
        }
        return bytes;
    }

    private static ByteString standardInput() {
        try {
            return ByteString.copyFrom(System.in.readNBytes(MAX_BYTES + 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
