// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Checks {@code docs/rules.md}: each numbered rule of the handouts must have exactly one row in the table of its step,
 * and the tests and mutants that the row names must exist.
 */
class RulesTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final Path PAGE = HOME.resolve("docs/rules.md");
    private static final Path MUTANTS = HOME.resolve("grader/src/test/mutants");

    private static final Pattern TABLE_HEADING = Pattern.compile("^### Step (.+)$", Pattern.MULTILINE);
    private static final Pattern ROW = Pattern.compile("\\| (\\d+\\.|text:) [^|]+ \\| ([^|]+) \\| ([^|]+) \\|");
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    /** In a handout, the rules of a step come after its first "Write this" paragraph. */
    private static final String BEFORE_RULES = "\n**Write this.**";

    private static final Pattern RULE = Pattern.compile("^(\\d+)\\. ", Pattern.MULTILINE);

    private static final TestCatalogue CATALOGUE = new TestCatalogue();

    /**
     * A row of the table. {@code rule} is the number of the rule. If the handout states a requirement in its prose
     * instead of a numbered rule, {@code rule} is the literal marker "text:".
     */
    private record Row(String rule, String tests, String mutants) {}

    @Test
    void eachStepHasOneTable() throws IOException {
        List<String> steps = TABLE_HEADING
                .matcher(Files.readString(PAGE))
                .results()
                .map(heading -> heading.group(1))
                .toList();
        assertThat(steps).isEqualTo(LabStep.ALL.stream().map(LabStep::name).toList());
    }

    @ParameterizedTest
    @FieldSource("io.multiraft.grader.course.LabStep#ALL")
    void eachRuleHasOneRow(LabStep step) throws IOException {
        List<String> rows = rows(step).stream()
                .map(Row::rule)
                .filter(rule -> !rule.equals("text:"))
                .toList();
        assertThat(rows)
                .as("rules of step %s in %s", step.name(), PAGE)
                .isNotEmpty()
                .isEqualTo(rules(step));
    }

    @ParameterizedTest
    @FieldSource("io.multiraft.grader.course.LabStep#ALL")
    void allTestsExist(LabStep step) throws IOException {
        List<String> tests = CATALOGUE.all().stream()
                .filter(test -> test.lab().equals(step.lab()))
                .map(TestCase::name)
                .toList();
        for (Row row : rows(step)) {
            assertThat(tests)
                    .as("graded tests of %s, for rule %s of step %s", step.lab(), row.rule(), step.name())
                    .containsAll(names(row.tests()));
        }
    }

    @ParameterizedTest
    @FieldSource("io.multiraft.grader.course.LabStep#ALL")
    void allMutantsExist(LabStep step) throws IOException {
        for (Row row : rows(step)) {
            for (String mutant : names(row.mutants())) {
                assertThat(MUTANTS.resolve(step.lab()).resolve(mutant + ".patch"))
                        .as("mutant for rule %s of step %s", row.rule(), step.name())
                        .exists();
            }
        }
    }

    /** The numbers of the rules in the handout of {@code step}. */
    private static List<String> rules(LabStep step) throws IOException {
        String handout = Files.readString(HOME.resolve(step.handout().split("#", 2)[0]));
        String section = section(handout, "## " + step.name() + " ", "\n## ");
        return RULE.matcher(section.substring(section.indexOf(BEFORE_RULES)))
                .results()
                .map(rule -> rule.group(1) + ".")
                .toList();
    }

    private static List<Row> rows(LabStep step) throws IOException {
        return section(Files.readString(PAGE), "### Step " + step.name() + "\n", "\n##")
                .lines()
                .filter(line -> line.startsWith("|"))
                .skip(2) // the header
                .map(RulesTest::row)
                .toList();
    }

    private static Row row(String line) {
        Matcher row = ROW.matcher(line);
        assertThat(row.matches())
                .as("a row must begin with the number of a rule or with \"text:\": %s", line)
                .isTrue();
        return new Row(row.group(1), row.group(2), row.group(3));
    }

    /** The names in a cell. A cell without names must contain "none yet". */
    private static List<String> names(String cell) {
        List<String> names =
                NAME.matcher(cell).results().map(name -> name.group(1)).toList();
        assertThat(names.isEmpty()).as(cell).isEqualTo(cell.equals("none yet"));
        return names;
    }

    /** The part of {@code text} from the line that begins with {@code heading} to the next {@code end}. */
    private static String section(String text, String heading, String end) {
        int start = text.indexOf("\n" + heading);
        assertThat(start).as("position of \"%s\"", heading.strip()).isNotNegative();
        int next = text.indexOf(end, start + 1);
        return text.substring(start, next < 0 ? text.length() : next);
    }
}
