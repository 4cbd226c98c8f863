// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JavaOptionsTest {
    /** A warning would be the first line of each isolated grading. */
    @Test
    void javaAcceptsTheOptionsForSimulationsWithoutAWarning() throws IOException {
        List<String> command = new ArrayList<>(List.of(JavaOptions.executable()));
        command.addAll(JavaOptions.portable());
        command.addAll(JavaOptions.FOR_SIMULATIONS);
        command.add("--version");

        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(java.getInputStream().readAllBytes(), UTF_8))
                .contains("Runtime Environment")
                .doesNotContainIgnoringCase("warning");
    }
}
