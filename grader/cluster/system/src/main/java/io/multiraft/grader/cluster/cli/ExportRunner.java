// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.BucketNumbers;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.ServerCode;
import io.multiraft.grader.export.ExportTarget;
import io.multiraft.grader.export.JsonLine;
import io.multiraft.grader.export.KeySource;
import io.multiraft.grader.export.StoppedServer;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.listing.KeyLister;
import io.multiraft.grader.listing.rpc.KeyAndValue;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.options.StoreLayerOptions;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Executes {@code ./lab kv export} and {@code ./lab kv keys}, and has their options. */
@Command(sortOptions = false)
final class ExportRunner extends CommandOutput {
    @Option(names = "--bucket", paramLabel = "N[-M]", split = ",", descriptionKey = "bucket-to-list")
    private List<String> buckets = List.of();

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private StoreLayerOptions layers;

    private long count;

    /** Prints all keys. Returns the exit code. */
    int printKeys() {
        ExportTarget.Pipe target = new ExportTarget.Pipe(System.out, false);
        try {
            return list(false, page -> target.write(linesOf(page, entry -> JsonLine.formatKey(entry.getKey()))))
                    ? ExitCode.OK
                    : ExitCode.FAILURE;
        } catch (IncompleteException e) {
            printNotice(e.getMessage());
            return ExitCode.FAILURE;
        }
    }

    /** Writes all keys and values to {@code file}. Returns the exit code. */
    int export(Path file) {
        try (ExportTarget target = ExportTarget.open(file)) {
            return exportTo(target);
        } catch (IncompleteException e) {
            printNotice(Text.format("export.failed", e.getMessage()));
            return ExitCode.FAILURE;
        } catch (IOException e) {
            throw cannotWrite(file, e);
        } catch (UncheckedIOException e) {
            throw cannotWrite(file, e.getCause());
        }
    }

    private int exportTo(ExportTarget target) throws IOException {
        LongConsumer progress = WaitingNotice.progress(keys -> printNotice(Text.format("export.exporting", keys)));
        boolean isComplete = list(true, page -> {
            FileAccess.runUnchecked(() -> target.write(linesOf(page, JsonLine::format)));
            count += page.size();
            progress.accept(count);
        });
        target.finish(isComplete).ifPresent(file -> printLine(Text.format("export.exported", count, file)));
        return isComplete ? ExitCode.OK : ExitCode.FAILURE;
    }

    private static CannotRunException cannotWrite(Path file, IOException cause) {
        return new CannotRunException(
                Text.format(
                        "export.cannot-write",
                        file,
                        cause instanceof AccessDeniedException ? Text.of("export.access-denied") : cause.getMessage()),
                cause);
    }

    /** Returns whether the listing is complete. */
    private boolean list(boolean withValues, Consumer<List<KeyAndValue>> onPage) {
        try (KeySource source = openSource()) {
            int bucketCount = source.bucketCount();
            List<String> gaps = source.list(
                    BucketNumbers.parse(buckets, bucketCount), new KeyLister(bucketCount, withValues, onPage));
            gaps.forEach(this::printNotice);
            return gaps.isEmpty();
        }
    }

    private KeySource openSource() {
        Optional<Path> directory = connection.serverDirectory();
        return directory.isPresent()
                ? StoppedServer.open(
                        directory.get(),
                        (record, needed) -> new ServerCode(
                                        directory.get(), List.of(record), needed, layers, this::printNotice)
                                .implementations(),
                        this::printNotice)
                : connection.open(layers, ClusterConnection.BULK_OPTIONS, 1);
    }

    private static byte[] linesOf(List<KeyAndValue> page, Function<KeyAndValue, String> format) {
        StringBuilder lines = new StringBuilder();
        page.forEach(entry -> lines.append(format.apply(entry)).append('\n'));
        return lines.toString().getBytes(StandardCharsets.UTF_8);
    }
}
