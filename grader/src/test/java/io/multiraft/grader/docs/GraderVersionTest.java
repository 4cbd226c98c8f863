// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Rule;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.GraderVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The build takes the rules out of the handouts and the catalogue for the version, and must find what the grader finds there. */
class GraderVersionTest {
    private final List<String> hashed = FileAccess.resource(
                    GraderVersion.class, "/io/multiraft/grader/version-rules.txt")
            .lines()
            .toList();

    @Test
    void itCoversTheIdAndTheKindOfEachRuleAndNoProse() {
        for (Rule rule : RulesTest.RULES) {
            assertThat(hashed).contains("@rule " + rule.id() + " " + rule.kind().word());
        }
        assertThat(hashed).allMatch(line -> line.matches("@\\w+ \\S+ \\S+"));
    }

    @Test
    void itCoversTheRulesAndTraitsOfEachFinding() {
        List<String> findings = new ArrayList<>();
        GraderSources.catalogue().forEach((key, entry) -> {
            String rules = entry.rules().isEmpty() ? "" : "[" + String.join(",", entry.rules()) + "]";
            String traits = entry.traits().isEmpty() ? "" : "+" + String.join(",", entry.traits());
            if (!(rules + traits).isEmpty()) {
                findings.add("@finding " + key + " " + rules + String.join(",", entry.layers()) + traits);
            }
        });

        assertThat(hashed).filteredOn(line -> line.startsWith("@finding ")).hasSameElementsAs(findings);
    }
}
