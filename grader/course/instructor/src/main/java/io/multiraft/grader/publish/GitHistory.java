// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.base.Splitter;
import io.multiraft.grader.files.FileAccess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * All versions of all files that a Git repository stores, even those that no branch contains any more.
 *
 * @param folder the root of the repository; if it is none, the history is empty
 */
record GitHistory(Path folder) {
    /** Passes the id and the content of each version of each file to {@code visitor}. */
    void visitFiles(BiConsumer<String, byte[]> visitor) {
        if (!Files.exists(folder.resolve(".git"))) {
            return;
        }
        Process git = startGit();
        FileAccess.runUnchecked(() -> {
            git.getOutputStream().close();
            try (InputStream objects = git.getInputStream()) {
                visitObjects(objects, visitor);
            }
        });
        if (git.onExit().join().exitValue() != 0) {
            throw new IllegalArgumentException("git cannot read the repository " + folder);
        }
    }

    private Process startGit() {
        try {
            return new ProcessBuilder(
                            "git", "-C", folder.toString(), "cat-file", "--batch-all-objects", "--batch", "--buffer")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "needs Git to read the history of " + folder + ": install it or put git on the PATH", e);
        }
    }

    /** Each object consists of a line {@code ID TYPE SIZE}, its content and a line break. */
    private static void visitObjects(InputStream objects, BiConsumer<String, byte[]> visitor) throws IOException {
        for (String line = readLine(objects); !line.isEmpty(); line = readLine(objects)) {
            List<String> header = Splitter.on(' ').splitToList(line);
            byte[] content = objects.readNBytes(Integer.parseInt(header.get(2)));
            objects.skipNBytes(1);
            if (header.get(1).equals("blob")) {
                visitor.accept(header.get(0), content);
            }
        }
    }

    private static String readLine(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n' && next != -1; next = in.read()) {
            line.write(next);
        }
        return line.toString(StandardCharsets.US_ASCII);
    }
}
