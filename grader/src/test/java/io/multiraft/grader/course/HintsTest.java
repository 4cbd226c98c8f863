// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HintsTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final Pattern METHOD = Pattern.compile("\\b[A-Z]\\w+\\.[a-z]\\w+\\b");

    @Test
    void thereIsAHintForEachPropertyInEachStepAndEachHintCanBeShown() {
        Set<Hint> used = new HashSet<>();
        for (LabStep step : LabStep.ALL) {
            used.add(Hints.forStep(step.name()));
            Arrays.stream(Property.values())
                    .forEach(property -> used.add(Hints.forFailure(property, step.name(), "anyTest", "")));
            Hints.all().stream()
                    .filter(hint -> hint.messageContains() != null)
                    .forEach(hint -> hint.messageContains()
                            .forEach(words ->
                                    used.add(Hints.forFailure(hint.property(), step.name(), "anyTest", words))));
        }
        for (TestCase test : new TestCatalogue().all()) {
            Arrays.stream(Property.values())
                    .forEach(property -> used.add(Hints.forFailure(property, test.step(), test.name(), "")));
        }
        assertThat(used).containsExactlyInAnyOrderElementsOf(Hints.all());
    }

    @Test
    void theHintFitsTheMessageAndNotOnlyTheProperty() {
        Hint exception = Hints.forFailure(Property.CRASH, "1A", "anyTest", "n1 threw java.lang.NullPointerException");
        Hint blocked = Hints.forFailure(Property.CRASH, "1A", "anyTest", "an event handler does not return");
        assertThat(exception.question()).contains("exception");
        assertThat(blocked.messageContains()).isNull();
    }

    /**
     * A hint whose {@code messageContains} occur in no message would never be shown. This can happen when a message is
     * changed.
     */
    @Test
    void theWordsThatSelectAHintOccurInTheMessagesOfTheGrader() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.walk(HOME.resolve("grader/src/main/java"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                sources.append(Files.readString(file).toLowerCase(Locale.ROOT));
            }
        }
        List<String> allWords = Hints.all().stream()
                .map(Hint::messageContains)
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .toList();
        assertThat(allWords).isNotEmpty().allMatch(words -> sources.indexOf(words.toLowerCase(Locale.ROOT)) >= 0);
    }

    @Test
    void eachHintHasThreeLevels() {
        for (Hint hint : Hints.all()) {
            assertThat(hint.question()).as("%s", hint).endsWith("?");
            assertThat(hint.rule()).as("%s", hint).endsWith(".");
            assertThat(hint.check()).as("%s", hint).endsWith(".");
            // these mistakes can be anywhere in the code of all labs
            boolean canBeAnywhere = hint.property() == Property.CRASH
                    || hint.property() == Property.FORBIDDEN_API
                    || (hint.messageContains() != null && hint.where() == null);
            assertThat(hint.method() == null).as("%s", hint).isEqualTo(canBeAnywhere);
        }
    }

    @Test
    void allMethodsMentionedInHintsExist() {
        for (Hint hint : Hints.all()) {
            Stream.of(hint.question(), hint.rule(), String.valueOf(hint.method()), hint.check())
                    .flatMap(text -> METHOD.matcher(text).results())
                    .map(MatchResult::group)
                    .forEach(method -> assertThat(SourceMethods.locate(HOME, method))
                            .as("%s in %s", method, hint)
                            .isPresent());
        }
    }

    @Test
    void theHandoutContainsTheRulesThatAHintCites() throws IOException {
        for (Hint hint : Hints.all()) {
            if (hint.handout().startsWith("docs/")) {
                assertThat(HOME.resolve(hint.handout().replaceAll("#.*", ""))).exists();
                continue;
            }
            String[] stepAndRule = hint.handout().split(" ", 2);
            assertThat(rulesOf(LabStep.named(stepAndRule[0]))).as("%s", hint).contains(stepAndRule[1]);
        }
    }

    /** The numbers of the rules in the section of the handout about {@code step}. */
    private static List<String> rulesOf(LabStep step) throws IOException {
        String handout = Files.readString(HOME.resolve(step.handout().replaceAll("#.*", "")));
        String fromHere = handout.substring(handout.indexOf("\n## " + step.name() + " ") + 1);
        String section = fromHere.substring(0, fromHere.indexOf("\n## "));
        return Pattern.compile("^(\\d+)\\. ", Pattern.MULTILINE)
                .matcher(section)
                .results()
                .map(rule -> rule.group(1))
                .toList();
    }

    @Test
    void theStepsAreThoseOfTheTestsAndTheHandouts() throws IOException {
        assertThat(LabStep.ALL)
                .extracting(LabStep::name)
                .containsExactlyElementsOf(new TestCatalogue()
                        .all().stream().map(TestCase::step).distinct().toList());
        for (LabStep step : LabStep.ALL) {
            String[] fileAndAnchor = step.handout().split("#", 2);
            assertThat(Files.readString(HOME.resolve(fileAndAnchor[0])).lines())
                    .as(step.handout())
                    .anyMatch(line ->
                            line.toLowerCase(java.util.Locale.ROOT).equals("## " + fileAndAnchor[1].replace('-', ' ')));
        }
    }
}
