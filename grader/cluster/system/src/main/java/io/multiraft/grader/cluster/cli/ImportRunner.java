// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.export.CheckedImport;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.listing.IncompleteException;
import io.multiraft.grader.options.ClientLayerOptions;
import io.multiraft.grader.options.CommandOutput;
import io.multiraft.grader.text.Text;
import io.multiraft.host.storage.StorageException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Executes {@code ./lab kv import}, and has its options. */
@Command(sortOptions = false)
final class ImportRunner extends CommandOutput {
    @Option(names = "--overwrite")
    private boolean overwrites;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private ClientLayerOptions layers;

    /** Checks {@code file}, and the values that it would replace, and then writes its keys. Returns the exit code. */
    int importFrom(Path file) {
        try (InputStream content = open(file);
                CheckedImport puts = new CheckedImport()) {
            puts.read(
                    file.toString(),
                    content,
                    WaitingNotice.progress(keys -> printNotice(Text.format("export.checking", keys))));
            write(puts);
            printLine(Text.format("export.imported", puts.size()));
            return ExitCode.OK;
        } catch (IncompleteException e) {
            printNotice(e.getMessage());
            return ExitCode.FAILURE;
        } catch (IOException | StorageException e) {
            throw new CannotRunException(
                    Text.format("export.cannot-import", file, System.getProperty("java.io.tmpdir"), e.getMessage()), e);
        }
    }

    /** Connects only now, so that a damaged file is reported without a wait for the cluster. */
    private void write(CheckedImport puts) {
        try (ClusterConnection cluster =
                connection.open(layers, ClusterConnection.BULK_OPTIONS, CheckedImport.SESSIONS)) {
            if (!overwrites) {
                puts.requireNoOtherValues(
                        cluster,
                        WaitingNotice.progress(
                                keys -> printNotice(Text.format("export.comparing", keys, puts.size()))));
            }
            puts.writeTo(
                    cluster,
                    WaitingNotice.progress(keys -> printNotice(Text.format("export.importing", keys, puts.size()))));
        }
    }

    private static InputStream open(Path file) throws IOException {
        if (file.toString().equals("-")) {
            return System.in;
        } else if (Files.isDirectory(file)) {
            throw new CannotRunException(Text.format("files.is-folder", file));
        } else if (!Files.isReadable(file)) {
            throw new CannotRunException(
                    Text.format(Files.exists(file) ? "files.no-permission" : "files.missing", file));
        }
        return new FileInputStream(file.toFile()); // the stream of Files seeks, which a pipe cannot
    }
}
