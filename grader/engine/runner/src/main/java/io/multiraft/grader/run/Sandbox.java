// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Joiner;
import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.console.Console;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Starts the processes that contain code under test. Under bubblewrap, they have no network, and see only the system's
 * programs and libraries, the Java installation, the grader and the code under test. Only a compiler can write files.
 */
public final class Sandbox {

    /** Whether to use bubblewrap. */
    public enum Mode {
        /** Use bubblewrap if it works. */
        AUTO,
        /** Refuse to run the code without bubblewrap. */
        REQUIRE,
        /** Do not use bubblewrap. */
        OFF
    }

    /** Not all of {@code /usr}: containers often keep the repository in {@code /usr/src} or {@code /usr/local}. */
    private static final List<String> SYSTEM_FOLDERS =
            List.of("/usr/bin", "/usr/lib", "/usr/lib64", "/usr/share", "/bin", "/lib", "/lib64");

    /** No core dumps, no files with content, few open files, 3 GB of memory, and an hour of processor time. */
    private static final String LIMITS =
            "ulimit -c 0; ulimit -f 0; ulimit -n 512; ulimit -d 3000000; ulimit -t 3600; exec \"$@\"";

    /** Limits for a compiler: it may write files of limited size, and has a minute of processor time. */
    private static final String COMPILER_LIMITS =
            "ulimit -c 0; ulimit -f 50000; ulimit -n 512; ulimit -t 70; ulimit -S -t 60; exec \"$@\"";

    private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
    private static final List<String> SMALL_JVM = List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:-UsePerfData");
    private static final int CLEANUP_SECONDS = 2;

    /**
     * Starts all processes. Bubblewrap kills a process when the thread that started it ends, so this thread must live
     * as long as the grader.
     */
    private static final ExecutorService STARTER = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("starter-of-processes").daemon().factory());

    private final boolean usesBubblewrap;
    private final String problem;
    private final List<Process> started = new ArrayList<>();
    private boolean isStopped;

    private Sandbox(boolean usesBubblewrap, String problem) {
        this.usesBubblewrap = usesBubblewrap;
        this.problem = problem;
    }

    /**
     * Creates a sandbox. Finds out whether Java starts under bubblewrap, unless {@code mode} is {@link Mode#OFF}.
     *
     * @throws IllegalArgumentException if bubblewrap is required and does not work
     */
    public static Sandbox create(Mode mode) {
        return create(mode, "--sandbox off");
    }

    /** The same for a command in which the user goes on without bubblewrap by {@code option}. */
    public static Sandbox create(Mode mode, String option) {
        if (mode == Mode.OFF) {
            return new Sandbox(false, null);
        }
        Optional<String> reason = reasonNotWorking(JAVA_HOME);
        if (reason.isPresent() && mode == Mode.REQUIRE) {
            throw new IllegalArgumentException(Text.format("run.sandbox-required", reason.get(), option));
        }
        return new Sandbox(reason.isEmpty(), reason.orElse(null));
    }

    /** Why bubblewrap is not used although it was wanted, and what to do; empty if all is well. */
    public Optional<String> warning() {
        return Optional.ofNullable(problem).map(reason -> Text.format("run.no-sandbox", reason));
    }

    /** Tries bubblewrap alone, and then the installation {@code java} as a grading would start it. */
    static Optional<String> reasonNotWorking(Path java) {
        if (!System.getProperty("os.name").equals("Linux")) {
            return Optional.of(Text.format("run.sandbox-needs-linux", System.getProperty("os.name")));
        }
        try {
            List<String> alone = bubblewrapCommand(List.of(), List.of());
            alone.add("true");
            Optional<String> failure = failureOf(alone);
            if (failure.isPresent()) {
                return Optional.of(Text.format("run.bubblewrap-fails", failure.get()));
            }
            List<String> withJava = bubblewrapCommand(mounts(java, List.of()), List.of());
            withJava.addAll(javaCommand(java, LIMITS, SMALL_JVM, List.of("-version")));
            return failureOf(withJava).map(output -> Text.format("run.java-fails-in-sandbox", java.toString(), output));
        } catch (IOException e) {
            return Optional.of(Text.format("run.no-bubblewrap"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(Text.format("run.bubblewrap-interrupted"));
        }
    }

    /** The first line that {@code command} prints, if it fails. */
    private static Optional<String> failureOf(List<String> command) throws IOException, InterruptedException {
        Process process = builder(command).redirectErrorStream(true).start();
        try {
            if (!RunningTime.clock().await(process::waitFor, Duration.ofSeconds(20))) {
                return Optional.of(Text.format("run.no-message"));
            }
            String output = new String(process.getInputStream().readNBytes(2_000), StandardCharsets.UTF_8).strip();
            return process.exitValue() == 0
                    ? Optional.empty()
                    : Optional.of(output.lines().findFirst().orElse(Text.format("run.no-message")));
        } finally {
            end(process);
        }
    }

    private static List<String> bubblewrapCommand(Collection<Path> readable, List<String> moreOptions) {
        List<String> command = new ArrayList<>(List.of(
                "bwrap", "--unshare-all", "--uid", "65534", "--gid", "65534", "--die-with-parent", "--new-session"));
        for (String folder : SYSTEM_FOLDERS) {
            Path path = Path.of(folder);
            if (Files.isSymbolicLink(path)) {
                Path target = FileAccess.unchecked(() -> Files.readSymbolicLink(path));
                command.addAll(List.of("--symlink", target.toString(), folder));
            } else if (Files.isDirectory(path)) {
                command.addAll(List.of("--ro-bind", folder, folder));
            }
        }
        command.addAll(List.of("--ro-bind-try", "/etc/alternatives", "/etc/alternatives", "--proc", "/proc"));
        command.addAll(List.of("--dev", "/dev"));
        readable.forEach(path -> command.addAll(List.of("--ro-bind", path.toString(), path.toString())));
        command.addAll(moreOptions);
        // if the grader runs as root, the process could otherwise change the settings of the kernel in /proc/sys
        command.addAll(List.of("--remount-ro", "/proc", "--remount-ro", "/dev"));
        command.addAll(List.of("--remount-ro", "/", "--chdir", "/"));
        return command;
    }

    /**
     * Starts a Java process that sees none of the environment variables of this one.
     *
     * @param options options of the JVM
     * @param program the main class, followed by its arguments
     * @param classes folders with classes that the process may read
     */
    Process start(List<String> options, List<String> program, Collection<Path> classes) throws IOException {
        return start(LIMITS, options, program, classes, List.of());
    }

    /** Starts a Java process that can read the folder {@code sources} and write to the folder {@code target}. */
    Process startCompiler(List<String> options, List<String> program, Path sources, Path target) throws IOException {
        return start(
                COMPILER_LIMITS,
                options,
                program,
                List.of(sources),
                List.of("--bind", target.toString(), target.toString()));
    }

    private Process start(
            String limits,
            List<String> options,
            List<String> program,
            Collection<Path> readable,
            List<String> sandboxOptions)
            throws IOException {
        List<String> command = new ArrayList<>();
        if (usesBubblewrap) {
            command.addAll(bubblewrapCommand(mounts(JAVA_HOME, readable), sandboxOptions));
        }
        command.addAll(javaCommand(JAVA_HOME, limits, options, program));
        return start(builder(command).redirectError(ProcessBuilder.Redirect.DISCARD));
    }

    /** What a process of the installation {@code java} can read, in addition to the system's folders. */
    private static List<Path> mounts(Path java, Collection<Path> readable) {
        List<Path> classPath = classPath();
        return Stream.of(
                        Stream.of(java),
                        configurationOf(java),
                        classPath.stream(),
                        libraries(classPath),
                        JavaCommand.archive().stream(),
                        readable.stream())
                .flatMap(paths -> paths)
                .distinct()
                .toList();
    }

    private static List<String> javaCommand(Path java, String limits, List<String> options, List<String> program) {
        List<String> command = new ArrayList<>();
        if (!Console.IS_WINDOWS && Files.isExecutable(Path.of("/bin/sh"))) {
            command.addAll(List.of("/bin/sh", "-c", limits, "sh"));
        }
        command.add(java.resolve("bin/java").toString());
        command.addAll(JavaCommand.inheritedOptions());
        command.addAll(options);
        command.addAll(List.of("-cp", Joiner.on(File.pathSeparator).join(classPath())));
        command.addAll(program);
        return command;
    }

    private static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> !(Console.IS_WINDOWS && name.matches("(?i)SystemRoot|TE?MP")));
        builder.environment().put("LC_ALL", "C.UTF-8"); // otherwise Java cannot open files with non-ASCII names
        return builder;
    }

    private synchronized Process start(ProcessBuilder builder) throws IOException {
        if (isStopped) {
            throw new IOException(Text.format("run.sandbox-stopped"));
        }
        started.removeIf(process -> !process.isAlive());
        try {
            Process process = STARTER.submit(builder::start).get();
            started.add(process);
            return process;
        } catch (ExecutionException e) {
            throw new IOException(
                    Text.format("run.process-not-started", e.getCause().getMessage()), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Returns the result of {@code grading}, which uses this sandbox. The limit applies to the {@link RunningTime}, because
     * code can delay a grading without using the processor. If the limit is reached, all processes are ended, no new
     * ones can be started, and the result is empty. There is no partial result: it would depend on the load of the
     * machine.
     */
    public <T> Optional<T> callWithin(Duration limit, Supplier<T> grading) {
        FutureTask<T> result = new FutureTask<>(grading::get);
        Thread thread = Thread.ofPlatform().name("isolated-grading").daemon().start(result);
        RunningTime.TimedWait end = (timeout, unit) -> {
            unit.timedJoin(thread, timeout);
            return result.isDone();
        };
        try {
            if (RunningTime.clock().await(end, limit)) {
                return Optional.of(result.get());
            }
            stop();
            // lets the grading delete its temporary files before this process ends
            Uninterruptibles.joinUninterruptibly(thread, CLEANUP_SECONDS, TimeUnit.SECONDS);
            return Optional.empty();
        } catch (InterruptedException e) {
            stop();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the grading was interrupted", e);
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(e.getCause());
            throw new IllegalStateException(e.getCause());
        }
    }

    private synchronized void stop() {
        isStopped = true;
        started.forEach(Sandbox::end);
    }

    /**
     * Whether the processes were ended because of the time limit, in which case their failures say nothing about the
     * code.
     */
    synchronized boolean isStopped() {
        return isStopped;
    }

    /** Ends {@code process} and its descendants. */
    static void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    /** The grader and its libraries, without the reference. */
    private static List<Path> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().normalize())
                .filter(entry -> Files.exists(entry) && !entry.endsWith("solutions/target/classes"))
                .toList();
    }

    /**
     * The {@code lib} folders next to the jars of the class path. The grader's jar lists its libraries in its manifest,
     * so they do not appear in {@code classPath}.
     */
    private static Stream<Path> libraries(List<Path> classPath) {
        return classPath.stream()
                .filter(Files::isRegularFile)
                .map(jar -> jar.resolveSibling("lib"))
                .filter(Files::isDirectory);
    }

    /**
     * Java's configuration folder, if it is outside of the installation {@code java}. In some distributions, the
     * installation contains only links to the configuration.
     */
    private static Stream<Path> configurationOf(Path java) {
        return Stream.of(java.resolve("conf/security/java.security"))
                .filter(Files::exists)
                .map(security ->
                        FileAccess.unchecked(security::toRealPath).getParent().getParent())
                .filter(folder -> !folder.startsWith(java));
    }
}
