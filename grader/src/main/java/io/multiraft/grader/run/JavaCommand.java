// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Composes the command lines with which the grader starts its own classes in other processes. */
public final class JavaCommand {
    private static final int FIRST_JAVA_THAT_WARNS_OF_UNSAFE = 24;

    private JavaCommand() {}

    /**
     * The command line that runs {@code mainClass} with the Java, the class path and the archive of classes of this
     * process. Arguments can be added to the list.
     *
     * @param options options of the JVM; later ones override earlier ones
     */
    public static List<String> of(List<String> options, String mainClass) {
        List<String> command = new ArrayList<>(List.of(executable(), "-XX:+UseSerialGC", "-Xlog:disable"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        option.startsWith("-XX:SharedArchiveFile=") || option.endsWith("UseTransparentHugePages"))
                .forEach(command::add);
        if (Runtime.version().feature() >= FIRST_JAVA_THAT_WARNS_OF_UNSAFE) {
            command.addAll(List.of("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED"));
        }
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        return command;
    }

    /** The program {@code java} that runs this process. */
    public static String executable() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
