// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandLinesTest {
    @Test
    void aShellTakesEachKeyAndValueAsOneWordAndRunsNothingInIt() {
        assertThat(new CommandLines(Optional.empty()).forCluster("kv", "put", "$(it's)", ""))
                .isEqualTo("./lab kv put '$(it'\\''s)' ''");
    }

    @Test
    void aKeyIsNotTakenForAnOption() {
        assertThat(new CommandLines(Optional.of(Path.of("my data"))).forCluster("kv", "get", "--raw"))
                .isEqualTo("./lab kv get --data 'my data' -- --raw");
    }

    @Test
    void thereIsNoCommandForAKeyThatCannotBeShown() {
        assertThat(new CommandLines(Optional.empty()).forCluster("kv", "get", "a\tb"))
                .isNull();
    }
}
