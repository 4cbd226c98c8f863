// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.outputOf;
import static io.multiraft.grader.testing.PatchFixture.diff;
import static io.multiraft.grader.testing.PatchFixture.header;
import static io.multiraft.grader.testing.PatchFixture.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.ObjectArrays;
import io.multiraft.grader.files.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code ./lab mutants} with generated patches and with a few patches of the repository. */
@Tag("ci")
class MutantsTest {
    @TempDir
    private Path folder;

    private String printed;

    private JsonNode runMutants(int exitCode, String... arguments) {
        Path json = folder.resolve("report.json");
        LabCommand command = lab("mutants --schedules 30", ObjectArrays.concat("--json=" + json, arguments));
        printed = command.expect(exitCode).out().strip();
        return Json.read(json, JsonNode.class);
    }

    private static JsonNode find(JsonNode report, String id) {
        return Iterables.find(
                report.get("mutants"), each -> each.get("id").asString().equals(id));
    }

    @Test
    @Tag("release")
    void everyPatchGetsAVerdictEvenIfAnotherIsInvalid() throws IOException {
        String half = diff("Quorum.java", "members / 2 + 1", "(members + 1) / 2");
        write(folder, "half", header("ELECTION_SAFETY") + half);
        write(folder, "half-with-wrong-properties", header("APPLY_ORDER CONFIG_BALANCE") + half);
        write(folder, "harmless", header("LIVENESS") + diff("Quorum.java", "members / 2 + 1", "1 + members / 2"));
        write(folder, "broken", header("LIVENESS") + diff("Quorum.java", "members / 2 + 1", "nothing"));

        JsonNode report = runMutants(3, "--dir", folder.toString());

        JsonNode killed = find(report, "half");
        assertThat(killed.get("status").asString()).isEqualTo("killed");
        assertThat(killed.get("killed").asBoolean()).isTrue();
        assertThat(killed.get("lab").asString()).isEqualTo("lab1");
        assertThat(killed.get("property").asString()).isEqualTo("ELECTION_SAFETY");
        assertThat(killed.get("expected")).hasSize(1);
        assertThat(killed.get("tests")).isNotEmpty();
        assertThat(killed.get("schedules").asLong()).isPositive();
        JsonNode wrongProperty = find(report, "half-with-wrong-properties");
        assertThat(wrongProperty.get("status").asString()).isEqualTo("wrong-property");
        assertThat(wrongProperty.get("killed").asBoolean()).isFalse();
        assertThat(wrongProperty.get("property").asString()).isEqualTo("ELECTION_SAFETY");
        JsonNode harmless = find(report, "harmless");
        assertThat(harmless.get("status").asString()).isEqualTo("survived");
        assertThat(harmless.get("property").isNull()).isTrue();
        assertThat(find(report, "broken").get("status").asString()).isEqualTo("bad-patch");
        assertThat(printed).contains("lab1/broken.patch does not compile: ").endsWith("killed 1/4");
        assertThat(report.get("killed").asInt()).isEqualTo(1);
        assertThat(report.get("total").asInt()).isEqualTo(4);
    }

    @Test
    void mutantsOfTheRepositoryAreKilled() throws IOException {
        JsonNode report = runMutants(
                0,
                "re-07-same-term-stepdown-clears-vote",
                "rr-01-commit-old-term-by-counting",
                "rp-01-votedfor-not-persisted",
                "cl-15-reply-mismatch",
                "kd-02-dedupe-at-submit-only",
                "ks-20-log-replayed-after-restart",
                "kl-05-readindex-old-acks");
        assertThat(report.get("killed").asInt()).isEqualTo(7);
        assertThat(printed).endsWith("killed 7/7");
    }

    @Test
    @Tag("release")
    void variantsMustGetFullMarks() throws IOException {
        String head = "variant: counts in another way\nstep: 1A\n\n";
        write(folder, "fine", head + diff("Quorum.java", "members / 2 + 1", "1 + members / 2"));
        write(folder, "wrong", head + diff("Quorum.java", "members / 2 + 1", "(members + 1) / 2"));

        JsonNode report = runMutants(1, "--variants", "--dir", folder.toString());

        assertThat(report.at("/variants/0/status").asString()).isEqualTo("clean");
        assertThat(report.at("/variants/1/status").asString()).isEqualTo("blamed");
        assertThat(report.at("/variants/1/blames/0/property").asString()).isEqualTo("ELECTION_SAFETY");
        assertThat(printed).contains("ELECTION_SAFETY: ").endsWith("clean 1/2");
    }

    @Test
    @Tag("release")
    void generatedMutantsAreKilledAndTheirResultsAreKept() throws IOException {
        JsonNode first = runMutants(0, "--generated", "Quorum.majority", "--dir", folder.toString());
        assertThat(first.get("killed").asInt())
                .isPositive()
                .isEqualTo(first.get("total").asInt());

        Files.writeString(folder.resolve("lab1.txt"), first.at("/mutants/0/id").asString() + " allowed no harm\n");
        JsonNode second = runMutants(1, "--generated", "Quorum.majority", "--dir", folder.toString());
        assertThat(second.at("/mutants/0/status").asString()).isEqualTo("blamed");
        assertThat(second.at("/mutants/0/test")).isEqualTo(first.at("/mutants/0/test"));
    }

    @Test
    void theListSortsPatchesByStepAndSaysWhatTheyDo() throws IOException {
        String diff = diff("Quorum.java", "members / 2 + 1", "(members + 1) / 2");
        write(folder, "a-later-step", "bug: half is enough\nexpected: LIVENESS\nstep: 1B\n\n" + diff);
        write(folder, "half", header("VOTE_ONCE ELECTION_SAFETY") + diff);

        String list = outputOf("mutants --list", "--dir=" + folder);
        assertThat(list.lines().map(line -> line.strip().replaceAll(" +", " ")))
                .containsExactly(
                        "lab1/half 1A VOTE_ONCE or ELECTION_SAFETY",
                        "something is wrong",
                        "lab1/a-later-step 1B LIVENESS",
                        "half is enough");
    }

    @Test
    void theListReportsInvalidPatches() throws IOException {
        write(folder, "empty", header("LIVENESS"));

        assertThat(lab("mutants --list", "--dir=" + folder).expect(3).out())
                .contains("lab1/empty.patch contains no diff");
    }

    @Test
    void shippedVariantsCanBeListed() {
        assertThat(outputOf("mutants --list --variants lab1")).contains("lab1/check-quorum ");
    }

    @Test
    void wrongUsageExitsWith2() {
        for (String argument :
                List.of("lab9", "--dir=" + folder.resolve("nowhere"), "--dir=" + folder, "--jobs=0", "--seed=x")) {
            lab("mutants", argument).expect(2);
        }
    }
}
