// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import io.multiraft.grader.text.Text;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The options of the JVM in which a command runs. */
public final class JavaOptions {
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    /** A word that may have parts in quotes, as in {@code JAVA_TOOL_OPTIONS}. */
    private static final Pattern WORD = Pattern.compile("(?:[^\\s\"']++|\"[^\"]*+\"|'[^']*+')++");

    /**
     * The options of each JVM that simulates many runs. A grading is short and executes a lot of different code: with
     * the usual thresholds and inlining, the optimising compiler would take half of its time. Few objects outlive their
     * run, and those that do stay for long, so they are copied only once.
     */
    public static final List<String> FOR_SIMULATIONS = List.of(
            "-XX:FreqInlineSize=100",
            "-XX:InlineSmallCode=600",
            "-XX:Tier4InvocationThreshold=20000",
            "-XX:Tier4MinInvocationThreshold=2400",
            "-XX:Tier4CompileThreshold=60000",
            "-XX:MaxInlineLevel=7",
            "-XX:LoopOptsCount=5",
            "-XX:LoopUnrollLimit=0",
            "-XX:-UseLoopPredicate",
            "-XX:-UseProfiledLoopPredicate",
            "-Xmn128m",
            "-XX:MaxTenuringThreshold=1",
            "-XX:MetaspaceSize=128m");

    /** What a command demands of the JVM. The script {@code lab} passes the name. */
    enum Workload {
        /** The command should start quickly. */
        SHORT("-XX:TieredStopAtLevel=1 -XX:Tier3InvocationThreshold=1000 -XX:+UseSerialGC"),

        /**
         * With the usual inlining, the optimising compiler would take half of the processor time in the first minutes
         * of a server. A large young generation makes its pauses rarer. Without a lower tenuring threshold,
         * each of the first 15 pauses would copy all objects of the start again.
         */
        SERVER("-XX:+UseG1GC -Xms512m -Xmx1g -XX:NewSize=384m -XX:MaxTenuringThreshold=3"
                + " -XX:FreqInlineSize=100 -XX:InlineSmallCode=600 -Dio.netty.leakDetection.level=disabled"),

        /** With {@code --isolated}, this process simulates all runs. */
        SIMULATION("-XX:+UseSerialGC -Xmx2g -XX:-OmitStackTraceInFastThrow " + String.join(" ", FOR_SIMULATIONS));

        private final String options;

        Workload(String options) {
            this.options = options;
        }

        static Workload of(List<String> arguments) {
            // the code of another folder is isolated by default
            if ((String.join(" ", arguments) + " ")
                    .matches("(?s).*--isolated .*|grade .*--impl[ =](?!reference |mine ).*")) {
                return SIMULATION;
            }
            return !arguments.isEmpty() && arguments.get(0).matches("server|cluster|bench|live") ? SERVER : SHORT;
        }
    }

    private JavaOptions() {}

    /** The options with which each JVM of the labs behaves alike, whatever the system and its language. */
    public static List<String> portable() {
        List<String> options =
                new ArrayList<>(List.of("-Dfile.encoding=UTF-8", "-Duser.language=en", "-Duser.country="));
        if (File.separatorChar == '\\') {
            options.add("-Dline.separator=\n");
        }
        options.add("--sun-misc-unsafe-memory-access=allow"); // Netty, protobuf and LevelDB use Unsafe
        return options;
    }

    /**
     * The system properties in {@code JAVA_TOOL_OPTIONS} and its relatives. The launchers hide these variables from
     * Java, because a collector, a heap size or an agent in them is meant for other programs.
     */
    public static List<String> inherited() {
        return words("LAB_INHERITED_OPTIONS")
                .filter(word -> word.matches("-D(?!sun\\.|java\\.security\\.manager|line\\.separator).+"))
                .toList();
    }

    /** The options that the user has chosen for the labs. */
    static List<String> chosen() {
        return words("LAB_JAVA_OPTS").toList();
    }

    private static Stream<String> words(String variable) {
        String text = System.getenv(variable);
        return WORD.matcher(text == null ? "" : text)
                .results()
                .map(word -> word.group().replaceAll("\"([^\"]*)\"|'([^']*)'", "$1$2"));
    }

    /**
     * Returns the options with which {@code jar} starts. They are tried out, because a JVM that cannot start ends with
     * the exit code of lost points. If they do not work together, only the necessary ones and the user's remain, and
     * the user is told so.
     *
     * @throws IOException if Java does not start even then; the message says why
     */
    static List<String> tested(Workload workload, Path jar, List<String> archive) throws IOException {
        List<String> necessary = portable();
        necessary.add("-Dio.netty.jfr.enabled=false"); // Netty would otherwise load Java's flight recorder
        necessary.add("-XX:-UsePerfData"); // a killed process would leave its file behind
        // On standard output, Java's own warnings would be part of a value or an export. Those about the archive of
        // classes (CDS) are off: if Java cannot use the archive, it only starts more slowly.
        necessary.addAll(List.of("-Xlog:disable", "-Xlog:all=warning,cds*=off:stderr"));
        necessary.addAll(chosen());

        List<String> all = new ArrayList<>(inherited());
        all.addAll(List.of(workload.options.split(" ", -1)));
        if (Files.isReadable(HUGE_PAGES) && Files.readString(HUGE_PAGES).contains("[madvise]")) {
            all.add("-XX:+UseTransparentHugePages");
        }
        all.addAll(archive);
        all.addAll(necessary);
        Optional<String> conflict = problemWith(all, jar);
        if (conflict.isEmpty()) {
            return all;
        }
        Optional<String> problem = problemWith(necessary, jar);
        if (problem.isPresent()) {
            throw new IOException(
                    chosen().isEmpty()
                            ? Text.format("files.java-cannot-start", problem.get())
                            : Text.format("files.bad-java-options", problem.get()));
        }
        System.err.println("lab: " + Text.format("files.fewer-java-options", conflict.get()));
        return necessary;
    }

    /** What Java says if it does not start with these options. */
    private static Optional<String> problemWith(List<String> options, Path jar) throws IOException {
        List<String> command = new ArrayList<>(List.of(executable(), "--dry-run"));
        options.stream().filter(option -> !option.contains("jdwp")).forEach(command::add); // it waits for a debugger
        command.addAll(List.of("-jar", jar.toString()));
        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
        java.getOutputStream().close();
        String output = new String(java.getInputStream().readAllBytes(), Charset.defaultCharset());
        return java.onExit().join().exitValue() == 0
                ? Optional.empty()
                : Optional.of(String.join(": ", output.strip().lines().limit(2).toList()));
    }

    /** The program {@code java} that runs this process. */
    public static String executable() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
