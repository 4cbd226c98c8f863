// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.docs.GraderSources;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HintsTest {
    private static final List<Hint> ALL = Hints.all().toList();
    private static final Pattern METHOD = Pattern.compile("\\b[A-Z]\\w+\\.[a-z]\\w+\\b");

    @Test
    void aFindingWithoutKindAndRuleGetsAHintInEachStep() {
        for (LabStep step : LabStep.ALL) {
            assertThat(Hints.forStep(step.name()).question().toString()).endsWith("?");
            for (Property property : Property.values()) {
                Hint hint = Hints.forFinding(new Finding(property, Text.verbatim("it failed")), step.name(), "anyTest");
                assertThat(hint.kinds()).as(hint.id()).isEmpty();
            }
        }
    }

    @Test
    void theKindChoosesTheHintAndTheWordsDoNot() {
        Text facts = Text.of("run.too-slow", 1, 1);
        assertThat(Hints.forFinding(new Finding(Property.CRASH, facts), "1A", "anyTest"))
                .isNotEqualTo(Hints.forFinding(
                        new Finding(Property.CRASH, Text.verbatim(facts.toString())), "1A", "anyTest"));
    }

    @Test
    void theHintForARefusedValidCommandAlsoLeadsToTheLaterTasksThatValidateIt() {
        Finding refused = new Finding(Property.PROTOCOL, Text.of("config.valid-command-failed", "Join[1]", "refused"));
        Hint hint = Hints.forFinding(refused, "3B", "version6OfTheBooksExampleIsReproducedExactly");

        assertThat(hint.question().toString()).contains("tasks 4 and 5");
        assertThat(LabTask.of("3B").subList(3, 5))
                .flatMap(LabTask::methods)
                .allMatch(name -> name.contains("Validator"));
    }

    @Test
    void hintsSelectOnlyByWhatExists() {
        Set<String> rules = new HashSet<>();
        Set<String> places = new HashSet<>();
        LabStep.ALL.forEach(step -> rules.addAll(step.rules().keySet()));
        new TestCatalogue().all().forEach(test -> places.addAll(List.of(test.lab(), test.step(), test.name())));
        for (Hint hint : ALL) {
            assertThat(hint.table().fieldNames())
                    .toIterable()
                    .as(hint.id())
                    .isSubsetOf(
                            "begins",
                            "fallback",
                            "property",
                            "kinds",
                            "rules",
                            "arguments",
                            "in",
                            "cites",
                            "section",
                            "paper",
                            "method");
            assertThat(hint.kinds())
                    .as(hint.id())
                    .allMatch(kind -> Catalogue.find(kind).isPresent());
            assertThat(hint.rules()).as(hint.id()).isSubsetOf(rules);
            assertThat(hint.cites()).as(hint.id()).isSubsetOf(rules).hasSizeLessThanOrEqualTo(3);
            assertThat(hint.where()).as(hint.id()).isSubsetOf(places);
            hint.section()
                    .ifPresent(section -> assertThat(GraderSources.HOME.resolve(section.replaceAll("#.*", "")))
                            .exists());
        }
    }

    /** A hint for several rules also applies to a finding about one of them, so the hint for that rule must come first. */
    @Test
    void noHintIsHiddenByAnEarlierOneForMoreRules() {
        for (int i = 0; i < ALL.size(); i++) {
            Hint hint = ALL.get(i);
            String file = hint.id().substring(0, hint.id().indexOf('.') + 1);
            List<List<String>> rulesOfFindings = hint.kinds().isEmpty()
                    ? List.of(hint.rules())
                    : hint.kinds().stream()
                            .map(kind -> Catalogue.find(kind).orElseThrow().rules())
                            .toList();
            assertThat(ALL.subList(0, i).stream()
                            .filter(earlier -> earlier.id().startsWith(file))
                            .filter(earlier -> Stream.of("property", "kinds", "arguments", "in")
                                    .noneMatch(earlier.table()::has))
                            .filter(earlier -> rulesOfFindings.stream()
                                    .anyMatch(rules ->
                                            !rules.isEmpty() && earlier.rules().containsAll(rules)))
                            .map(Hint::id))
                    .as("hints that hide %s", hint.id())
                    .isEmpty();
        }
    }

    @Test
    void eachHintHasThreeLevelsAndTheCatalogueHasNoOthers() {
        for (Hint hint : ALL) {
            assertThat(hint.question().toString()).as(hint.id()).endsWith("?");
            assertThat(hint.ruleWithReferences().toString()).as(hint.id()).endsWith(".");
            assertThat(hint.check().toString()).as(hint.id()).endsWith(".");
        }
        assertThat(GraderSources.catalogue().keySet().stream().filter(key -> key.startsWith("hints")))
                .as("each hint has a table in hints-labN.toml, and the entries question, rule and check; delete others")
                .hasSize(ALL.size() * Hint.LEVELS);
    }

    private static boolean isGiven(String method) {
        String[] typeAndName = method.split("\\.", 2);
        return Stream.of(Layer.values())
                .flatMap(layer ->
                        FileAccess.filesIn(GraderSources.HOME.resolve(layer.module() + "/src/main/java")).stream())
                .filter(file -> file.endsWith(typeAndName[0] + ".java"))
                .anyMatch(file -> TextFile.read(file).contains(" " + typeAndName[1] + "("));
    }

    /** Reports and pages show the question as it is. */
    @Test
    void classesThatStudentsMayDeleteAreKnownAndOccurInNoQuestion() {
        Set<String> deletable = SourceMethods.typeNames(GraderSources.HOME);
        Set<String> known = Hints.namedClasses();
        Function<Text, List<String>> classesIn = text -> METHOD.matcher(text.toString())
                .results()
                .map(method -> method.group().split("\\.", 2)[0])
                .filter(deletable::contains)
                .toList();
        for (Hint hint : ALL) {
            assertThat(classesIn.apply(hint.question())).as(hint.id()).isEmpty();
            assertThat(classesIn.apply(hint.check())).as(hint.id()).isSubsetOf(known);
        }
    }

    /** The method of a hint is printed only if it is known to belong to the broken rule. */
    @Test
    void theLastLevelIsClearWithoutTheMethodOfItsHint() {
        assertThat(ALL.stream().filter(hint -> hint.method().isPresent()))
                .filteredOn(hint -> hint.check().toString().matches("(Call it|It must) .*")
                        || hint.check().toString().contains("this method"))
                .isEmpty();
    }

    @Test
    void allMethodsMentionedInHintsExist() {
        ALL.stream()
                .flatMap(hint -> Stream.of(
                        hint.question(),
                        Text.of(hint.id() + ".rule"),
                        hint.method().orElse(""),
                        hint.check()))
                .flatMap(text -> METHOD.matcher(text.toString()).results())
                .map(MatchResult::group)
                .distinct()
                .forEach(method -> assertThat(
                                SourceMethods.locate(GraderSources.HOME, method).isPresent() || isGiven(method))
                        .as(method)
                        .isTrue());
    }
}
