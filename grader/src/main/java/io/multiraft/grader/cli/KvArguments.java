// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.harness.TxnWords;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * Keeps {@code ./lab kv} from taking a key or value for an option. Such a command could succeed without doing its job.
 *
 * @param typed all arguments, including those that are handled before the parser
 */
record KvArguments(List<String> typed) {
    static final String COMMAND = "kv";
    private static final String END_OF_OPTIONS = "--";

    /** A command that has been parsed, but may have been meant in another way. */
    static final class AmbiguousException extends CommandLine.ParameterException {
        private final transient Text reason;

        private AmbiguousException(ParseResult command, Text reason) {
            super(command.commandSpec().commandLine(), reason.shown());
            this.reason = reason;
        }

        Text reason() {
            return reason;
        }
    }

    void protect(CommandLine lab) {
        lab.setExpandAtFiles(false); // a key or value may begin with @
        lab.getSubcommands().get(COMMAND).getSubcommands().values().stream()
                .filter(command -> takesText(command.getCommandSpec()))
                .forEach(command -> command.setPosixClusteredShortOptionsAllowed(false)); // -hello is not -h
        IExecutionStrategy strategy = lab.getExecutionStrategy();
        lab.setExecutionStrategy(parsed -> {
            ParseResult command = parsed.subcommand().subcommand();
            if (command != null && takesText(command.commandSpec())) {
                findAmbiguity(command).ifPresent(reason -> {
                    throw new AmbiguousException(command, reason);
                });
            }
            return strategy.execute(parsed);
        });
    }

    private static boolean takesText(CommandSpec command) {
        return !command.positionalParameters().isEmpty();
    }

    /** Whether a key or value that looks like an option may be why {@code command} is refused. */
    boolean mayHaveMistakenText(CommandSpec command) {
        return takesText(command) && typed.stream().anyMatch(word -> word.startsWith("-"));
    }

    private Optional<Text> findAmbiguity(ParseResult command) {
        List<String> words = command.matchedPositionalsSet().stream()
                .sorted((one, other) -> one.index().compareTo(other.index()))
                .map(ArgSpec::originalStringValues)
                .flatMap(List::stream)
                .toList();
        if (command.hasMatchedOption('h') || command.hasMatchedOption('V')) {
            boolean isAlone = command.matchedArgs().stream()
                                    .filter(argument -> !argument.inherited())
                                    .count()
                            == 1
                    && command.unmatched().isEmpty();
            return isAlone ? Optional.empty() : Optional.of(Text.of("cli.help-with-arguments"));
        }
        if (typed.indexOf(END_OF_OPTIONS) == typed.size() - 1) { // it ends nothing, so it was meant as a key or value
            return Optional.of(Text.of("cluster.dashes-at-end"));
        }
        return switch (command.commandSpec().name()) {
            case "put", "append" ->
                words.size() == 1 && hasNoInput() ? Optional.of(Text.of("cluster.no-value")) : Optional.empty();
            case "txn" -> findProblemOfTransaction(words);
            default -> Optional.empty();
        };
    }

    private static boolean isOptionWithValue(String word) {
        return word.startsWith("--") && word.contains("=");
    }

    private Optional<Text> findProblemOfTransaction(List<String> words) {
        try {
            TxnWords.parse(words);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return typed.stream().anyMatch(word -> word.equals(END_OF_OPTIONS) || isOptionWithValue(word))
                    ? Optional.of(Text.verbatim(e.getMessage()))
                    : Optional.empty(); // the command reports it, without advice about options
        }
    }

    /** An empty pipe or file is a value that the user has supplied, but {@code /dev/null} is what scripts inherit. */
    private static boolean hasNoInput() {
        try {
            return deviceOf("/dev/stdin").equals(deviceOf("/dev/null"));
        } catch (IOException | UnsupportedOperationException e) {
            return false; // the system does not tell
        }
    }

    private static Object deviceOf(String file) throws IOException {
        return Files.getAttribute(Path.of(file), "unix:rdev");
    }
}
