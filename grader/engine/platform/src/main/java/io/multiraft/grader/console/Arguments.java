// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Objects;

/**
 * The arguments of this process as the user has typed them. Java silently replaces characters that the encoding of the
 * system lacks, so that different keys or names would become the same.
 */
public final class Arguments {
    /** The only argument with which {@code lab.cmd} starts the grader. The real ones are in {@link #VARIABLE}. */
    public static final String IN_ENVIRONMENT = "--arguments-in-environment";

    /** The environment variable with the arguments of {@code lab.cmd}. */
    public static final String VARIABLE = "LAB_ARGUMENTS";

    /** The environment variable with the folder of {@code lab.cmd}. */
    public static final String HOME_VARIABLE = "LAB_REPOSITORY";

    private static final String HOME_OPTION = "-Dlab.home=";

    private Arguments() {}

    /**
     * Returns the undamaged arguments, and repairs the system property {@code lab.home}.
     *
     * @param given what Java has passed to the method {@code main} of {@code mainClass}
     * @throws IllegalArgumentException if an argument is not text in the encoding of the system
     */
    public static String[] restore(String[] given, Class<?> mainClass) {
        if (Console.IS_WINDOWS) {
            return onWindows(List.of(given), mainClass).toArray(String[]::new);
        }
        for (String argument : given) {
            if (argument.indexOf('\uFFFD') >= 0) {
                throw new IllegalArgumentException(Text.format("files.invalid-argument", argument));
            }
        }
        return given;
    }

    private static List<String> onWindows(List<String> given, Class<?> mainClass) {
        if (given.equals(List.of(IN_ENVIRONMENT))) {
            System.setProperty("lab.home", System.getenv(HOME_VARIABLE));
            return WindowsCommandLine.split(Objects.toString(System.getenv(VARIABLE), ""));
        }
        List<String> words = WindowsCommandLine.split(Kernel32.LIBRARY
                .map(library -> library.GetCommandLineW().toString())
                .orElse(""));
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.startsWith(HOME_OPTION)) {
                System.setProperty("lab.home", word.substring(HOME_OPTION.length()));
            } else if (word.equals("-jar") || word.equals(mainClass.getName())) {
                return words.subList(word.equals("-jar") ? i + 2 : i + 1, words.size());
            }
        }
        return given;
    }
}
