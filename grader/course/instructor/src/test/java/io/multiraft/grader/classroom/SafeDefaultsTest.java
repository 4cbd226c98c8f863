// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.PrivateFiles;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without any option, the seed is a secret, others cannot read the results, and no input is overwritten. */
class SafeDefaultsTest extends InstructorFixture {
    @BeforeEach
    void begin() {
        you.write("roster.csv", "ID,Name", "1001,Ada");
        you.put("in/1001", 80);
        you.put("lab4", "next/1001", 80, 0);
    }

    private LabOptions optionsOf(String results, String lab) {
        return you.table(results).semester().lab(lab).facts().options();
    }

    @Test
    void eachFolderCreatesASecretAndKeepsIt() {
        you.run("grade lab3 in");
        LabOptions first = optionsOf("results", "lab3");
        you.run("grade lab3 in");
        you.run("grade lab4 next --part 1/2");
        you.run("grade lab3 in --results other");

        assertThat(first.hasSecretSeed()).isTrue();
        assertThat(List.of(optionsOf("results", "lab3"), optionsOf("results", "lab4")))
                .allMatch(options -> options.seed() == first.seed());
        assertThat(optionsOf("other", "lab3").seed()).isNotEqualTo(first.seed());
    }

    @Test
    void storedResultsKeepAKnownSeedButTheNextAssignmentGetsASecret() {
        you.run("grade lab3 in --seed 1");
        you.run("grade lab3 in");
        you.run("grade lab4 next");

        assertThat(optionsOf("results", "lab3").seed()).isOne();
        assertThat(optionsOf("results", "lab4").hasSecretSeed()).isTrue();
    }

    @Test
    void partsNeedACommonSecret() {
        assertThat(you.run(2, "grade lab3 in --part 1/2")).contains("--seed-file");
    }

    @Test
    void aFileThatIsTooLongIsNoSecret() {
        FileAccess.write(you.path("seed"), new byte[16_000_001]);

        assertThat(you.run(2, "grade lab3 in --seed-file seed")).contains("more than 16 MB");
    }

    @Test
    void theChoiceToGoOnWithoutASandboxIsRemembered() {
        you.run("grade lab3 in");
        assertThat(optionsOf("results", "lab3").allowsNoSandbox()).isFalse();
        you.run("grade lab3 in --no-require-sandbox");
        you.run("grade lab4 next");

        assertThat(optionsOf("results", "lab4").allowsNoSandbox()).isTrue();
    }

    @Test
    void onlyTheOwnerCanReadResultsAndGrades() {
        you.rules("# the folder exists already");
        you.run("grade lab3 in --roster roster.csv");
        you.run("table --csv table.csv --gradebook book.csv");
        you.run("feedback --to pages");

        for (String name : List.of("results", "table.csv", "book.csv", "pages/1001.html")) {
            assertThat(PrivateFiles.permissionsOf(you.path(name)))
                    .as(name)
                    .allMatch(permission -> permission.name().startsWith("OWNER"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "roster.csv",
                "new.csv",
                "seed",
                "in/1001/A.java",
                "results/class.toml",
                "results/lab3/facts.json"
            })
    void noInputIsOverwritten(String file) {
        you.write("seed", "a secret of more than 16 bytes");
        you.write("new.csv", "ID,Name", "1001,Ada");
        you.rules("# nothing yet");
        you.run("grade lab3 in --roster roster.csv --seed-file seed");
        List<String> before = you.lines(file);

        for (String outputs : List.of("--gradebook ", "--gradebook book.csv --csv ", "--gradebook book.csv --html ")) {
            assertThat(you.run(2, "table --roster new.csv " + outputs + file)).contains("is not overwritten");
        }
        assertThat(you.lines(file)).isEqualTo(before);
    }
}
