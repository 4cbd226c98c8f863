// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Argument;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConfigHistoryCheckerTest {
    private static final SortedMap<Long, List<Address>> GROUPS =
            new TreeMap<>(Map.of(1L, List.of(new Address("a")), 2L, List.of(new Address("b"))));

    @Test
    void theMessageAboutAChangedVersionNamesTheFirstDifference() {
        ConfigHistoryChecker checker = new ConfigHistoryChecker(3, VersionRules.IN_MEMORY);
        checker.recordServerConfig("n2", 1, ConfigCommands.LATEST, new Config(1, List.of(1L, 1L, 2L), GROUPS));
        checker.recordServerConfig("n1", 1, ConfigCommands.LATEST, new Config(1, List.of(1L, 1L, 2L), GROUPS));
        assertThatThrownBy(() -> checker.recordServerConfig(
                        "n3", 1, ConfigCommands.LATEST, new Config(1, List.of(1L, 2L, 2L), GROUPS)))
                .hasMessage("Version 1 is not the same everywhere."
                        + " In the state of n2, bucket 1 belongs to group 1. Later, in the state"
                        + " of n3, bucket 1 belongs to group 2.");
        assertThatThrownBy(() -> checker.recordServerConfig(
                        "n3", 1, ConfigCommands.LATEST, new Config(0, List.of(1L, 2L, 2L), GROUPS)))
                .hasMessageStartingWith("Version 0 is not the same everywhere."
                        + " In the initial configuration, bucket 0 belongs to no group.");
    }

    @Test
    void aChangedVersionIsAFindingWithItsServersBucketAndEvents() {
        ConfigHistoryChecker checker = new ConfigHistoryChecker(2, VersionRules.IN_MEMORY);
        checker.recordServerConfig("n2", 7, ConfigCommands.LATEST, new Config(1, List.of(1L, 1L), GROUPS));
        Config changed = new Config(1, List.of(1L, 2L), GROUPS);
        Finding finding = catchThrowableOfType(
                        Violation.class, () -> checker.recordServerConfig("n3", 9, ConfigCommands.LATEST, changed))
                .finding();
        assertThat(finding.kind()).isEqualTo("config.version-changed");
        assertThat(finding.valuesOf(Argument.Type.SERVER)).containsExactly("n2", "n3");
        assertThat(finding.valuesOf(Argument.Type.BUCKET)).containsExactly(1L);
        assertThat(finding.events()).containsExactly(7L, 9L);
    }

    @Test
    void aCommandWithoutAResultExplainsTheVersionThatNoOtherCommandExplains() {
        ConfigHistoryChecker checker = new ConfigHistoryChecker(2, VersionRules.IN_MEMORY);
        checker.recordCall(ConfigCommands.join(GROUPS)).recordReturn(new ConfigResult.Changed(1));
        checker.recordCall(ConfigCommands.move(0, 1)); // explains versions 2 and 4
        checker.recordCall(ConfigCommands.move(1, 2)); // explains only version 2
        checker.recordCall(ConfigCommands.move(0, 2)).recordReturn(new ConfigResult.Changed(3));
        checker.recordServerConfig("n1", 1, ConfigCommands.LATEST, new Config(1, List.of(1L, 2L), GROUPS));
        checker.recordServerConfig("n1", 1, ConfigCommands.LATEST, new Config(2, List.of(1L, 2L), GROUPS));
        checker.recordServerConfig("n1", 1, ConfigCommands.LATEST, new Config(3, List.of(2L, 2L), GROUPS));
        checker.recordServerConfig("n1", 1, ConfigCommands.LATEST, new Config(4, List.of(1L, 2L), GROUPS));
        assertThatCode(checker::checkHistory).doesNotThrowAnyException();
        checker.recordServerConfig("n1", 1, ConfigCommands.LATEST, new Config(5, List.of(1L, 2L), GROUPS));
        assertThatThrownBy(checker::checkHistory).hasMessageStartingWith("No command explains version 5.");
    }
}
