// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.submission;

import io.multiraft.grader.classroom.submission.RejectedSubmissionException.Reason;
import io.multiraft.grader.run.JavaCommand;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs the {@link ArchiveReader} in a process with its own heap. The libraries that parse archives allocate as much
 * memory as the headers demand, so one archive could otherwise fill the heap that all submissions share.
 *
 * <p>The output of the process is the reason for a rejection, or an empty text followed by the source files.
 */
final class ArchiveProcess {
    private static final int MAX_HEAP_MB = 256;

    /** The reader checks its time limit only between entries. After this time, the process is killed. */
    private static final Duration TIME_LIMIT = ArchiveReader.TIME_LIMIT.plusSeconds(10);

    private ArchiveProcess() {}

    /** Adds the source files in {@code archive} to {@code sources}. */
    static void read(Path archive, SourceFiles sources) throws RejectedSubmissionException {
        try {
            DataInputStream output = new DataInputStream(new ByteArrayInputStream(run(archive)));
            String rejection = output.readUTF();
            if (!rejection.isEmpty()) {
                throw new RejectedSubmissionException(Reason.UNREADABLE, rejection);
            }
            for (int remaining = output.readInt(); remaining > 0; remaining--) {
                String path = output.readUTF();
                sources.add(path, new ByteArrayInputStream(output.readNBytes(output.readInt())));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] run(Path archive) throws IOException, RejectedSubmissionException {
        List<String> command = JavaCommand.of(
                List.of("-Xmx" + MAX_HEAP_MB + "m", "-XX:TieredStopAtLevel=1"), ArchiveProcess.class.getName());
        command.add(archive.toUri().toString()); // a URI preserves a file name in any encoding
        long deadlineNanos = System.nanoTime() + TIME_LIMIT.toNanos();
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        CompletableFuture.delayedExecutor(TIME_LIMIT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(process.toHandle()::destroyForcibly);
        try (InputStream stream = process.getInputStream()) {
            byte[] output = stream.readAllBytes();
            int exitCode = process.onExit().join().exitValue();
            if (exitCode != 0) {
                ArchiveReader.checkDeadline(deadlineNanos);
                throw new IOException("the process that reads the archive ended with exit code " + exitCode);
            }
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Reads the archive whose URI is the only argument. */
    public static void main(String[] args) throws IOException {
        Path archive = Path.of(URI.create(args[0]));
        try (DataOutputStream output = new DataOutputStream(new FileOutputStream(FileDescriptor.out))) {
            try {
                Map<String, byte[]> files = sourcesIn(archive);
                output.writeUTF("");
                output.writeInt(files.size());
                for (Map.Entry<String, byte[]> file : files.entrySet()) {
                    output.writeUTF(file.getKey());
                    output.writeInt(file.getValue().length);
                    output.write(file.getValue());
                }
            } catch (RejectedSubmissionException e) {
                output.writeUTF(e.getMessage());
            }
        }
    }

    private static Map<String, byte[]> sourcesIn(Path archive) throws RejectedSubmissionException {
        SourceFiles sources = new SourceFiles();
        try {
            ArchiveReader.read(archive, sources);
        } catch (OutOfMemoryError e) {
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE, "reading the archive needs more than " + MAX_HEAP_MB + " MB of memory");
        }
        return sources.contents();
    }
}
