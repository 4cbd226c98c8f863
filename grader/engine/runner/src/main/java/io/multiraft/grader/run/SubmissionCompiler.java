// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Compiles sources that are not trusted. The compiler runs in a separate process with limited time and memory. */
record SubmissionCompiler(Sandbox sandbox) implements LayerCompiler.Compilation {
    private static final Duration TIME_LIMIT = Duration.ofMinutes(5);
    private static final int MAX_ERROR_BYTES = 1 << 20;
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-XX:+ExitOnOutOfMemoryError");

    /** Java itself ends with 1 if it cannot start, so errors in the sources need another exit code. */
    private static final int EXIT_WITH_ERRORS = 65;

    /** The exit codes at the limits for the heap and, by SIGXCPU, for processor time. Only the sources can reach these. */
    private static final Set<Integer> EXITS_AT_LIMITS = Set.of(Worker.EXIT_OUT_OF_MEMORY, 152);

    /**
     * Entry point of the child process. If the sources do not compile, it prints the errors. Otherwise it prints
     * nothing.
     *
     * @param args the package of the {@link SourceTree}, its root folder, the target folder and the elements of the
     *     class path; the paths are URIs, because {@code java.exe} does not pass on all characters
     */
    public static void main(String[] args) throws IOException {
        List<Path> paths =
                Stream.of(args).skip(1).map(URI::create).map(Path::of).toList();
        SourceTree tree = new SourceTree(paths.get(0), args[0]);
        try {
            LayerCompiler.compileInThisProcess(tree, paths.subList(2, paths.size()), paths.get(1));
        } catch (ImplementationException e) {
            new PrintStream(System.out, true, StandardCharsets.UTF_8).print(e.getMessage());
            System.exit(EXIT_WITH_ERRORS);
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            System.exit(EXIT_WITH_ERRORS); // the sources are too much for the compiler
        }
    }

    @Override
    public void compile(SourceTree tree, List<Path> classPath, Path target) throws IOException {
        List<String> mainClassAndArguments = Stream.concat(
                        Stream.of(SubmissionCompiler.class.getName(), tree.packageName()),
                        Stream.concat(Stream.of(tree.root(), target), classPath.stream())
                                .map(path -> path.toUri().toASCIIString()))
                .toList();
        Process process = sandbox.startCompiler(
                JVM_OPTIONS, mainClassAndArguments, tree.folder().toAbsolutePath(), target.toAbsolutePath());
        process.getOutputStream().close();
        RunningTime.clock().killUnless(process::waitFor, TIME_LIMIT, process);
        String errors = new String(process.getInputStream().readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
        process.getInputStream().transferTo(OutputStream.nullOutputStream()); // a full pipe would block the compiler
        int exitCode = exitCode(process);
        if (exitCode == EXIT_WITH_ERRORS && !errors.isEmpty()) {
            throw new ImplementationException(
                    ImplementationException.Kind.CODE, errors.replace(target.toAbsolutePath() + File.separator, ""));
        } else if (exitCode == EXIT_WITH_ERRORS || EXITS_AT_LIMITS.contains(exitCode)) {
            throw new ImplementationException(ImplementationException.Kind.CODE, Text.english("run.compiler-stopped"));
        } else if (exitCode != 0) {
            throw new IOException(Text.format("run.java-failed", exitCode));
        }
    }

    private static int exitCode(Process process) {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return -1;
        } finally {
            process.destroyForcibly();
        }
    }
}
