// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.runfile.RunFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes a run to its file. Each line that this file has ever had stays in it, or in a copy that is never changed. */
final class RunWriter {
    private static final String COPY_EXTENSION = RunFile.EXTENSION + ".bak";

    private static final Pattern NAME_OF_COPY = Pattern.compile("(.+?)(\\.\\d+)?" + Pattern.quote(COPY_EXTENSION));

    private final OpenRun open;
    private final List<Path> created = new ArrayList<>();

    /** Where a run has been saved, and where the earlier content of that file is, if it has been replaced. */
    record Result(Path file, Optional<Path> copy) {}

    private RunWriter(OpenRun open) {
        this.open = open;
    }

    /**
     * Writes {@code open}.
     *
     * @throws IOException if that fails; then all files are as they were
     */
    static Result write(OpenRun open) throws IOException {
        RunWriter writer = new RunWriter(open);
        try {
            return writer.write();
        } catch (IOException | UncheckedIOException e) {
            for (Path file : writer.created) {
                Files.deleteIfExists(file);
            }
            throw new IOException(e);
        }
    }

    private Result write() throws IOException {
        Files.createDirectories(open.file().toAbsolutePath().getParent());
        Path file = open.isUnnamed() ? createNumberedFile() : open.file();
        Optional<Path> copy = open.isUnnamed() || !Files.exists(file) ? Optional.empty() : keepIfReplaced(file);
        writeScheduleOf(file);
        FileAccess.writeDurably(file.toAbsolutePath(), open.run().text());
        return new Result(file, copy);
    }

    /** Another command may be looking for a name, too, so the creation of the file decides. */
    private Path createNumberedFile() throws IOException {
        for (int number = 1; ; number++) {
            Path file = sibling("-" + number + RunFile.EXTENSION);
            if (!Files.exists(OpenRun.scheduleBeside(file)) && create(file)) {
                return file;
            }
        }
    }

    private Optional<Path> keepIfReplaced(Path file) throws IOException {
        if (!Files.isWritable(file)) {
            throw new AccessDeniedException(file.toString());
        }
        byte[] content = Files.readAllBytes(file);
        TextFile old = TextFile.decode(content);
        if (old.encoding().isPresent()
                && open.run().text().startsWith(old.text().stripTrailing() + "\n")) {
            return Optional.empty();
        }
        for (int number = 1; ; number++) {
            Path copy = sibling((number == 1 ? "" : "." + number) + COPY_EXTENSION);
            if (create(copy)) {
                FileAccess.writeDurably(copy, content);
                writeScheduleOf(copy);
                return Optional.of(copy);
            } else if (!copy.equals(file)
                    && Files.isRegularFile(copy)
                    && Arrays.equals(Files.readAllBytes(copy), content)) {
                return Optional.of(copy);
            }
        }
    }

    /** A schedule that exists is the one with which the run was opened. */
    private void writeScheduleOf(Path file) throws IOException {
        Path schedule = OpenRun.scheduleBeside(file).toAbsolutePath();
        if (open.schedule().isPresent() && create(schedule)) {
            Json.write(schedule, open.schedule().get());
        }
    }

    /** A copy that is opened and saved gets its own copy in the series of the original. */
    private Path sibling(String ending) {
        Matcher copy = NAME_OF_COPY.matcher(open.file().getFileName().toString());
        return open.file()
                .resolveSibling(
                        (copy.matches() ? copy.group(1) : MoreFiles.getNameWithoutExtension(open.file())) + ending);
    }

    /** Creates an empty file, unless the name is taken. */
    private boolean create(Path file) throws IOException {
        try {
            created.add(Files.createFile(file));
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }
}
