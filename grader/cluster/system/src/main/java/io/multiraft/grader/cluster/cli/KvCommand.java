// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import com.google.protobuf.ByteString;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.harness.TxnWords;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.Operation;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads and writes keys of a running cluster. */
@Command(name = "kv", mixinStandardHelpOptions = true)
public final class KvCommand {

    /** Longer values do not fit into a gRPC message, even if the server is configured to accept them. */
    private static final int MAX_BYTES = 3 << 20;

    @Command(name = "get", mixinStandardHelpOptions = true, sortOptions = false)
    int get(
            @Parameters(paramLabel = "KEY", descriptionKey = "KEY") String key,
            @Option(names = "--raw") boolean raw,
            @Mixin KvCommandRunner runner) {
        return runner.get(key, raw);
    }

    @Command(name = "put", mixinStandardHelpOptions = true, sortOptions = false)
    int put(
            @Parameters(index = "0", paramLabel = "KEY", descriptionKey = "KEY") String key,
            @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", descriptionKey = "VALUE") String value,
            @Mixin KvCommandRunner runner) {
        return runner.execute(Operation.PUT, key, bytesOf(value));
    }

    @Command(name = "append", mixinStandardHelpOptions = true, sortOptions = false)
    int append(
            @Parameters(index = "0", paramLabel = "KEY", descriptionKey = "KEY") String key,
            @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", descriptionKey = "VALUE") String value,
            @Mixin KvCommandRunner runner) {
        return runner.execute(Operation.APPEND, key, bytesOf(value));
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, sortOptions = false)
    int delete(@Parameters(paramLabel = "KEY", descriptionKey = "KEY") String key, @Mixin KvCommandRunner runner) {
        return runner.execute(Operation.DELETE, key, ByteString.EMPTY);
    }

    @Command(name = "txn", mixinStandardHelpOptions = true, sortOptions = false)
    int txn(
            @Parameters(arity = "1..*", paramLabel = "OPERATION", descriptionKey = "OPERATION") List<String> words,
            @Mixin TxnRunner runner) {
        return runner.execute(TxnWords.parse(words));
    }

    @Command(name = "keys", mixinStandardHelpOptions = true, sortOptions = false)
    int keys(@Mixin ExportRunner runner) {
        return runner.printKeys();
    }

    @Command(name = "export", mixinStandardHelpOptions = true, sortOptions = false)
    int export(@Parameters(paramLabel = "FILE", descriptionKey = "FILE") Path file, @Mixin ExportRunner runner) {
        return runner.export(file);
    }

    @Command(name = "import", mixinStandardHelpOptions = true, sortOptions = false)
    int importFrom(@Parameters(paramLabel = "FILE", descriptionKey = "FILE") Path file, @Mixin ImportRunner runner) {
        return runner.importFrom(file);
    }

    private static ByteString bytesOf(String value) {
        ByteString bytes = value == null ? standardInput() : ByteString.copyFromUtf8(value);
        if (bytes.size() > MAX_BYTES) {
            throw new IllegalArgumentException(
                    Text.format("cluster.value-too-large", KvLimits.DEFAULT.maxValueBytes()));
        }
        return bytes;
    }

    private static ByteString standardInput() {
        return ByteString.copyFrom(FileAccess.unchecked(() -> System.in.readNBytes(MAX_BYTES + 1)));
    }
}
