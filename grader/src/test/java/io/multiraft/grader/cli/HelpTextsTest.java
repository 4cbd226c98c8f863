// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.HashSet;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class HelpTextsTest {
    private static Stream<CommandLine> below(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
    }

    @Test
    void everyCommandAndOptionHasATextAndEveryTextIsUsed() {
        CommandLine lab = Lab.commandLine();
        ResourceBundle texts = lab.getHelp().commandSpec().resourceBundle();
        Set<String> unused = new HashSet<>(texts.keySet());
        below(lab).map(CommandLine::getCommandSpec).forEach(command -> {
            assertThat(command.usageMessage().description())
                    .as(command.qualifiedName())
                    .isNotEmpty();
            unused.removeIf(key -> key.startsWith(command.qualifiedName(".") + ".usage."));
            for (ArgSpec argument : command.args()) {
                assertThat(argument.description())
                        .as(command.qualifiedName() + " " + argument)
                        .isNotEmpty();
                unused.remove(keyOf(command, argument, texts));
            }
        });
        assertThat(unused).allMatch(key -> key.startsWith("usage.") || key.equals("needs-cluster"));
    }

    private static String keyOf(CommandSpec command, ArgSpec argument, ResourceBundle texts) {
        String key =
                argument instanceof OptionSpec option && option.descriptionKey().isEmpty()
                        ? option.longestName().substring("--".length())
                        : argument.descriptionKey();
        String qualified = command.qualifiedName(".") + "." + key;
        return texts.containsKey(qualified) ? qualified : key;
    }

    @Test
    @Tag("release")
    void theHelpOfEachCommandBeginsWithAValidExample() {
        for (CommandLine command : below(Lab.commandLine()).toList()) {
            if (command.getCommand() instanceof CommandLine.HelpCommand) {
                continue; // a part of the library
            }
            String help = command.getUsageMessage(CommandLine.Help.Ansi.OFF);
            String example = help.replace("\\\n", "").lines().findFirst().orElseThrow();
            assertThat(example)
                    .startsWith("Example: ./" + command.getCommandSpec().qualifiedName());
            String[] arguments = example.substring("Example: ./lab ".length()).split(" +");
            assertThatCode(() -> Lab.commandLine().parseArgs(arguments))
                    .as(example)
                    .doesNotThrowAnyException();
        }
    }
}
