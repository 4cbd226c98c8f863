// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.config.CommandRules;
import io.multiraft.grader.lab4.spec.PairTable;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.tests.RunMetrics;
import io.multiraft.grader.tests.Trial;
import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In the model-based tests of lab 3, each kind of command meets each kind of configuration. */
@Tag("ci")
class ConfigPairsTest {
    private final PairTable table = new PairTable();

    @Test
    void inTheConfigServer() throws ReflectiveOperationException {
        Constructor<ConfigTrial> newTrial = ConfigTrial.class.getDeclaredConstructor(Trial.Context.class);
        newTrial.setAccessible(true);
        for (long seed = 0; seed < 300; seed++) {
            ConfigTrial trial = newTrial.newInstance(
                    new Trial.Context(PairTable.REFERENCE, "3C", seed, new RunMetrics(), null, Optional.empty()));
            PairTable.run(
                    ConfigModelTest.random(trial, ConfigTestProfile.HISTORY, ConfigStage.RESTARTS),
                    (input, config) -> count(input, (Config) config));
        }
        table.assertFull(
                11,
                // without groups, these are invalid
                "(LEAVE|MOVE) / (version 0|all have left)",
                // without groups, these are invalid for reasons that do not depend on the version
                "invalid (COMMAND_NOT_SET|JOIN without rebalancing) / all have left");
    }

    private void count(Object input, Config config) {
        boolean hasGroups = !config.groups().isEmpty();
        table.add(
                input instanceof ConfigCommand command ? kindOf(command, config) : input.toString(),
                Map.of(
                        "version 0",
                        config.version() == 0,
                        "all have left",
                        config.version() > 0 && !hasGroups,
                        "one group",
                        config.groups().size() == 1,
                        "unassigned bucket",
                        hasGroups && config.buckets().contains(Config.UNASSIGNED),
                        "group without buckets",
                        !Set.copyOf(config.buckets())
                                .containsAll(config.groups().keySet()),
                        "more groups than buckets",
                        config.groups().size() > config.buckets().size()));
    }

    private static String kindOf(ConfigCommand command, Config config) {
        String kind = command.getCommandCase() + (command.getJoin().getNoRebalance() ? " without rebalancing" : "");
        return CommandRules.whyInvalid(config, command).isPresent() ? "invalid " + kind : kind;
    }
}
