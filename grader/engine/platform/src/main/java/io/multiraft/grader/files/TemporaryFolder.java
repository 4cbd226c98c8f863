// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An empty folder for temporary files, deleted with its content when it is closed. */
public final class TemporaryFolder implements AutoCloseable {
    private final Path path;

    /** Creates a folder whose name begins with {@code prefix}. */
    public TemporaryFolder(String prefix) {
        path = FileAccess.unchecked(() -> Files.createTempDirectory(prefix));
    }

    /** The folder. */
    public Path path() {
        return path;
    }

    private void delete() throws IOException {
        if (File.separatorChar == '\\') { // Windows does not delete a file that is read-only, as those of Git are
            FileAccess.filesIn(path).forEach(file -> file.toFile().setWritable(true));
        }
        MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }

    @Override
    public void close() {
        FileAccess.runUnchecked(() -> FileAccess.retryWhileInUse(this::delete));
    }
}
