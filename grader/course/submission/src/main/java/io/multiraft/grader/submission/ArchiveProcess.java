// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;

/**
 * Runs the {@link ArchiveReader} in a process with its own heap. The libraries that parse archives allocate as much
 * memory as the headers demand, so one archive could otherwise fill the heap that all submissions share.
 *
 * <p>A process reads one archive after the other, because starting it takes longer than reading. It ends when its
 * parent does. Its answer to the URI of an archive is the reason for a rejection, or an empty text followed by the
 * problems and the source files.
 */
final class ArchiveProcess {
    private static final int MAX_HEAP_MB = 256;

    /** The reader checks its time limit only between entries. After this time, the process is killed. */
    private static final Duration TIME_LIMIT = ArchiveReader.TIME_LIMIT.plusSeconds(10);

    private static final Queue<ArchiveProcess> IDLE = new ConcurrentLinkedQueue<>();

    private final Process process;
    private final DataOutputStream requests;
    private final DataInputStream answers;

    private ArchiveProcess() throws IOException {
        List<String> command = JavaCommand.of(
                List.of("-Xmx" + MAX_HEAP_MB + "m", "-XX:TieredStopAtLevel=1"), ArchiveProcess.class.getName());
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        requests = new DataOutputStream(process.getOutputStream());
        answers = new DataInputStream(process.getInputStream());
    }

    /** Adds the source files in {@code archive} to {@code sources}, in {@code folder}, which may be empty. */
    static void read(Path archive, String folder, SourceFiles sources) throws RejectedSubmissionException {
        try {
            ArchiveProcess idle = IDLE.poll();
            ArchiveProcess reader = idle != null && idle.process.isAlive() ? idle : new ArchiveProcess();
            List<Text> problems = new ArrayList<>();
            Map<String, byte[]> files = new TreeMap<>();
            String rejection = reader.ask(archive, problems, files);
            IDLE.add(reader);
            if (!rejection.isEmpty()) {
                throw new RejectedSubmissionException(Json.parse(rejection, Text.class));
            }
            problems.forEach(sources::addProblem);
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                sources.add(folder + file.getKey(), new ByteArrayInputStream(file.getValue()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the reason for a rejection, or an empty text. If this method fails, the process has ended. */
    private String ask(Path archive, List<Text> problems, Map<String, byte[]> files)
            throws IOException, RejectedSubmissionException {
        long deadlineNanos = RunningTime.clock().nanos() + TIME_LIMIT.toNanos();
        CountDownLatch answered = new CountDownLatch(1);
        RunningTime.clock().killUnless(answered::await, TIME_LIMIT, process);
        try {
            requests.writeUTF(archive.toUri().toASCIIString()); // a URI preserves a file name in any encoding
            requests.flush();
            String rejection = answers.readUTF();
            for (int remaining = answers.readInt(); remaining > 0; remaining--) {
                problems.add(Json.parse(answers.readUTF(), Text.class));
            }
            for (int remaining = answers.readInt(); remaining > 0; remaining--) {
                String path = answers.readUTF();
                byte[] content = new byte[answers.readInt()];
                answers.readFully(content);
                files.put(path, content);
            }
            return rejection;
        } catch (IOException e) {
            process.destroyForcibly();
            ArchiveReader.checkDeadline(deadlineNanos);
            throw new IOException(Text.english("feedback.reader-ended"), e);
        } finally {
            answered.countDown();
        }
    }

    /** Answers the requests on standard input. */
    public static void main(String[] args) throws IOException {
        DataInputStream input = new DataInputStream(System.in);
        DataOutputStream output =
                new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
        while (true) {
            try {
                answer(Path.of(URI.create(input.readUTF())), output);
            } catch (EOFException e) {
                return;
            }
        }
    }

    private static void answer(Path archive, DataOutputStream output) throws IOException {
        SourceFiles sources = new SourceFiles();
        try {
            sources = sourcesIn(archive);
            output.writeUTF("");
        } catch (RejectedSubmissionException e) {
            output.writeUTF(Json.toSingleLine(e.text()));
        }
        output.writeInt(sources.problems().size());
        for (Text problem : sources.problems()) {
            output.writeUTF(Json.toSingleLine(problem.withStrings(UntrustedText::printable)));
        }
        output.writeInt(sources.contents().size());
        for (Map.Entry<String, byte[]> file : sources.contents().entrySet()) {
            output.writeUTF(file.getKey());
            output.writeInt(file.getValue().length);
            output.write(file.getValue());
        }
        output.flush();
    }

    private static SourceFiles sourcesIn(Path archive) throws RejectedSubmissionException {
        SourceFiles sources = new SourceFiles();
        try {
            ArchiveReader.read(archive, sources, ArchiveReader.TIME_LIMIT);
        } catch (OutOfMemoryError e) {
            throw new RejectedSubmissionException(Text.of("feedback.too-much-memory", MAX_HEAP_MB));
        }
        return sources;
    }
}
