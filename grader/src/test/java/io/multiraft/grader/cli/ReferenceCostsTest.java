// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Cost;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * The values that a report shows for the reference are those that a grading of the reference measures. {@code -Dsteps=4.}
 * selects steps by a regular expression.
 */
@Tag("release")
class ReferenceCostsTest {
    private static final Path FILE = LabHome.path()
            .resolve("grader/engine/runner/src/main/resources/io/multiraft/grader/report/reference-costs.json");

    private static final Comparator<Cost> BY_NAME =
            Comparator.comparing(Cost::rule).thenComparing(Cost::what);

    @TempDir
    private Path folder;

    static Stream<String> steps() {
        return LabStep.REQUIRED.stream()
                .map(LabStep::name)
                .filter(step -> step.matches(System.getProperty("steps", ".*")));
    }

    @ParameterizedTest
    @MethodSource("steps")
    void theStoredCostsAreThoseOfSeed1(String step) {
        JsonNode costs = LabCommand.report(ExitCode.OK, folder, "grade --no-isolated --impl reference --seed 1", step)
                .at("/labs/0/steps/0/costs");
        List<Cost> measured = costs.valueStream()
                .map(cost -> Json.parse(cost.toString(), Cost.class))
                .toList();
        if ("update".equals(System.getProperty("handouts"))) {
            Stream<Cost> others = stored().filter(cost -> !cost.rule().startsWith(step));
            Json.write(
                    FILE,
                    Stream.concat(others, measured.stream()).sorted(BY_NAME).toList());
        }
        assertThat(stored().filter(cost -> cost.rule().startsWith(step)))
                .as("to update %s, run this test with -Dhandouts=update", FILE)
                .containsExactlyInAnyOrderElementsOf(measured);
    }

    private static Stream<Cost> stored() {
        return Stream.of(Json.read(FILE, Cost[].class));
    }
}
