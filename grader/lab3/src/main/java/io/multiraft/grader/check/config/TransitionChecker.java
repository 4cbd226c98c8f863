// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.config.ConfigHistoryChecker.describe;

import com.google.common.collect.Maps;
import io.multiraft.config.Config;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the effect of one Join, Leave or Move, and names the rule that a wrong effect breaks. */
public final class TransitionChecker {
    private TransitionChecker() {}

    /**
     * Checks that {@code command} leads from the last of the {@code earlier} versions to {@code after}. Does not check the
     * version number.
     */
    public static void check(List<Config> earlier, ConfigCommand command, Config after) {
        Config before = earlier.getLast();
        Text creation = Text.of("config.creation", CommandRules.describe(command), after.version());
        Optional<Text> whyInvalid = CommandRules.whyInvalid(before, command);
        require(
                whyInvalid.isEmpty(),
                Property.PROTOCOL,
                () -> Text.of("config.invalid-command-executed", creation, whyInvalid.orElseThrow(), describe(before)));

        Map<Long, List<Address>> groups = CommandRules.groupsAfter(before, command);
        String groupsKey = command.hasJoin() ? "config.wrong-groups-after-join" : "config.wrong-groups";
        require(
                after.groups().equals(groups),
                Property.LINEARIZABILITY,
                () -> Text.of(groupsKey, creation, groups, after.groups())
                        .breaking(brokenRules(earlier, command, after)));

        Optional<List<Long>> buckets = CommandRules.bucketsAfter(before, command);
        String bucketsKey = command.hasMove() ? "config.wrong-move" : "config.rebalanced-despite-option";
        require(
                buckets.isEmpty() || after.buckets().equals(buckets.get()),
                Property.CONFIG_MINIMAL_MOVES,
                () -> Text.of(bucketsKey, creation, describe(before), describe(after))
                        .breaking(brokenRules(earlier, command, after)));
        if (buckets.isEmpty()) {
            String key = command.hasJoin() ? "config.wrong-owners-after-join" : "config.wrong-owners-after-leave";
            // either the command has used the rebalancer wrongly, or the rebalancer is wrong
            BalanceChecker.check(
                    before.buckets(),
                    after.groups().keySet(),
                    after.buckets(),
                    problem -> Text.of(key, creation, problem)
                            .breaking(ruleOf(command), problem.rules().get(0)));
        }
    }

    private static String ruleOf(ConfigCommand command) {
        return command.hasJoin() ? "3B.3" : command.hasLeave() ? "3B.8" : "3B.5";
    }

    /** The rules that a wrong result {@code after} breaks. It may be the right result for an outdated version. */
    private static String[] brokenRules(List<Config> earlier, ConfigCommand command, Config after) {
        Map<Long, List<Address>> groups = CommandRules.groupsAfter(earlier.getLast(), command);
        if (command.hasJoin() && groups.keySet().equals(after.groups().keySet()) && !groups.equals(after.groups())) {
            Map<Long, List<Address>> wrong = Maps.filterEntries(
                    after.groups(), group -> !group.getValue().equals(groups.get(group.getKey())));
            boolean areFormerAddresses = earlier.stream()
                    .anyMatch(config -> config.groups().entrySet().containsAll(wrong.entrySet()));
            return new String[] {areFormerAddresses ? "3B.9" : "3B.4"};
        }
        return earlier.stream().anyMatch(config -> isPossible(config, command, after))
                ? new String[] {ruleOf(command), "3B.1"}
                : new String[] {ruleOf(command)};
    }

    /** Whether {@code command} can lead from {@code before} to {@code after}. The balance of buckets is not checked. */
    static boolean isPossible(Config before, ConfigCommand command, Config after) {
        return CommandRules.whyInvalid(before, command).isEmpty()
                && after.groups().equals(CommandRules.groupsAfter(before, command))
                && CommandRules.bucketsAfter(before, command)
                        .map(after.buckets()::equals)
                        .orElse(true);
    }
}
