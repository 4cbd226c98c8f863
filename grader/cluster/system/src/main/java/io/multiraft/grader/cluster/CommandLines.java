// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.node.Address;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes commands of {@code ./lab} for the user to paste. They are only shown, never run.
 *
 * @param data the folder of the cluster; empty if it is the default one
 */
public record CommandLines(Optional<Path> data) {
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\p{L}\\p{N}_.,:/+=-]+");

    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Z}&&[^ ]]");

    /** Like {@link #of}, for a command that finds the cluster through its folder. */
    public String forCluster(String command, String subcommand, Object... arguments) {
        List<String> words = new ArrayList<>(List.of(command, subcommand));
        List<String> values = Stream.of(arguments).map(String::valueOf).toList();
        List<String> options =
                data.map(folder -> List.of("--data", folder.toString())).orElse(List.of());
        if (values.stream().anyMatch(value -> value.startsWith("-"))) {
            words.addAll(options);
            words.add("--");
            words.addAll(values);
        } else {
            words.addAll(values);
            words.addAll(options);
        }
        return of(words);
    }

    /** A command with these words, quoted for a POSIX shell; null if a word has a character that cannot be shown. */
    public static String of(List<String> words) {
        if (words.stream().anyMatch(word -> INVISIBLE.matcher(word).find())) {
            return null;
        }
        return words.stream().map(CommandLines::quoted).collect(Collectors.joining(" ", "./lab ", ""));
    }

    /** Addresses as the value of an option. */
    public static String addresses(List<Address> servers) {
        return servers.stream().map(Address::text).collect(Collectors.joining(","));
    }

    static String quoted(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
