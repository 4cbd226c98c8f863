// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Language;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Composes the command lines with which the grader starts its own classes in other processes. */
public final class JavaCommand {
    private static final String ARCHIVE_OPTION = "-XX:SharedArchiveFile=";
    private static final String HUGE_PAGES_OPTION = "-XX:+UseTransparentHugePages";

    private JavaCommand() {}

    /**
     * The command line that runs {@code mainClass} with the same Java installation, class path and class data sharing
     * archive as this process. Arguments can be added to the list.
     *
     * @param options options of the JVM; later ones override earlier ones
     */
    public static List<String> of(List<String> options, String mainClass) {
        List<String> command =
                new ArrayList<>(List.of(JavaOptions.executable(), "-XX:+UseSerialGC", "-XX:-UsePerfData"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(JavaOptions.inherited()::contains)
                .forEach(command::add);
        command.addAll(inheritedOptions());
        command.add("-D" + Language.PROPERTY + "=" + Language.current().code());
        command.add("--enable-native-access=ALL-UNNAMED"); // the manifest of the jar says so only for java -jar
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        return command;
    }

    /** The class data sharing archive with which the launcher has started this process, if there is one. */
    public static Optional<Path> archive() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith(ARCHIVE_OPTION))
                .map(option -> Path.of(option.substring(ARCHIVE_OPTION.length())))
                .filter(Files::exists)
                .findFirst();
    }

    /**
     * The options that all child processes get. They include those of the launcher that make them faster: the {@link
     * #archive} and huge pages. Java ignores these without a warning if it cannot use them.
     */
    public static List<String> inheritedOptions() {
        List<String> options = new ArrayList<>(List.of("-Xlog:disable"));
        options.addAll(JavaOptions.portable());
        options.add("-XX:-OmitStackTraceInFastThrow"); // the stack trace decides whose fault an exception is
        TextFile.namedEncoding().ifPresent(named -> options.add("-D" + TextFile.PROPERTY + "=" + named.name()));
        archive().ifPresent(file -> options.add(ARCHIVE_OPTION + file));
        if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(HUGE_PAGES_OPTION)) {
            options.add(HUGE_PAGES_OPTION);
        }
        return options;
    }

    /** Lets this process end with the one that has started it. A parent that is killed cannot end its children. */
    public static void endWithParent() {
        ProcessHandle.current().parent().ifPresent(parent -> {
            CompletableFuture<?> _ = parent.onExit().thenRun(() -> System.exit(ExitCode.INTERNAL_ERROR));
        });
    }
}
