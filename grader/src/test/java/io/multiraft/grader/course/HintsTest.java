// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.docs.GraderSources;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HintsTest {
    private static final List<Hint> ALL = Hints.all().toList();
    private static final Pattern NAME = Pattern.compile("(?<!\\w)[A-Za-z]\\w*(?:\\.[A-Za-z]\\w*)*");
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/|//[^\\n]*");

    /** A name that cannot be an ordinary word, such as {@code isPaused}, {@code RaftLog} or {@code no_op}. */
    private static final Pattern CODE = Pattern.compile(".*([a-z][A-Z]|[_.]).*");

    /** Names of the paper, the messages, the tests and Java that the given sources do not use. */
    private static final Set<String> COMMON_NAMES = Set.of(
            "currentTerm",
            "votedFor",
            "nextIndex",
            "matchIndex",
            "Leader",
            "Follower",
            "PreVotes",
            "Get",
            "Append",
            "setText",
            "setCount",
            "n2");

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
        Set<String> places = new HashSet<>();
        new TestCatalogue().all().forEach(test -> places.addAll(List.of(test.lab(), test.step(), test.name())));
        for (Hint hint : ALL) {
            assertThat(hint.table().propertyNames())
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
                            "method",
                            "words");
            assertThat(hint.kinds())
                    .as(hint.id())
                    .allMatch(kind -> Catalogue.find(kind).isPresent());
            assertThat(hint.rules())
                    .as(hint.id())
                    .allMatch(rule -> Rule.find(rule).isPresent());
            assertThat(hint.quotes())
                    .as(hint.id())
                    .allMatch(rule -> Rule.find(rule).isPresent())
                    .hasSizeLessThanOrEqualTo(3);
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
    void eachHintHasItsWordsAndTheCatalogueHasNoOthers() {
        for (Hint hint : ALL) {
            assertThat(hint.question().toString()).as(hint.id()).endsWith("?");
            assertThat(hint.explanation(List.of()).toString()).as(hint.id()).endsWith(".");
            assertThat(hint.check().toString()).as(hint.id()).endsWith(".");
        }
        assertThat(GraderSources.catalogue().keySet().stream().filter(key -> key.startsWith("hints")))
                .as(
                        "each hint has a table in hints-labN.toml, a question and a check; one that cites no rule also has a why")
                .hasSameElementsAs(
                        ALL.stream().flatMap(HintsTest::ownWords).map(Text::key).toList());
    }

    private static Stream<Text> ownWords(Hint hint) {
        return hint.quotes().isEmpty()
                ? Stream.of(hint.question(), Text.of(hint.words() + ".why"), hint.check())
                : Stream.of(hint.question(), hint.check());
    }

    @Test
    void hintsWithTheSameWordsShareThem() {
        assertThat(ALL.stream()
                        .filter(hint -> hint.words().equals(hint.id()))
                        .map(hint -> hint.question() + " " + hint.check()))
                .as("give one of the tables the key words")
                .doesNotHaveDuplicates();
    }

    /** The sources of the labs, either those that students write or those that are given. */
    private static Stream<Path> sources(boolean ofStudents) {
        return Stream.of(Layer.values())
                .map(layer -> GraderSources.HOME.resolve(layer.module() + "/src/main"))
                .distinct()
                .flatMap(folder -> FileAccess.filesIn(folder).stream())
                .filter(file -> file.toString().matches(".*\\.(java|proto)"))
                .filter(file -> file.getParent().getFileName().toString().matches("lab\\d") == ofStudents);
    }

    private static Stream<String> namesIn(String text) {
        return NAME.matcher(text).results().map(MatchResult::group);
    }

    private static Set<String> namesInCode(boolean ofStudents) {
        return sources(ofStudents)
                .flatMap(file -> namesIn(COMMENT.matcher(TextFile.read(file)).replaceAll(" ")))
                .flatMap(name -> Stream.of(name.split("\\.")))
                .collect(Collectors.toSet());
    }

    private static boolean isMethodOfSkeleton(String name) {
        return name.contains(".")
                && SourceMethods.locate(GraderSources.HOME, name).isPresent();
    }

    /** In Chinese, every Latin word that the skeleton uses is a name, even one such as {@code latest}. */
    @ParameterizedTest
    @EnumSource(Language.class)
    void theWordsOfAHintNameOnlyWhatEveryDesignHas(Language language) {
        Set<String> known = Sets.union(namesInCode(false), COMMON_NAMES);
        Set<String> ofSkeleton = namesInCode(true);
        Predicate<String> isName =
                word -> CODE.matcher(word).matches() || (language != Language.ENGLISH && ofSkeleton.contains(word));
        List<String> unknown = ALL.stream()
                .flatMap(HintsTest::ownWords)
                .flatMap(level -> namesIn(level.in(language))
                        .filter(isName)
                        .filter(name -> !known.containsAll(List.of(name.split("\\."))) || isMethodOfSkeleton(name))
                        .map(name -> name + " in " + level.key()))
                .toList();

        assertThat(unknown)
                .as("describe what the code does, without methods of the skeleton")
                .isEmpty();
    }

    @Test
    void theCheckIsClearWithoutTheMethodOfItsHint() {
        assertThat(ALL.stream().filter(hint -> hint.method().isPresent()))
                .filteredOn(hint -> hint.check().toString().matches("(Call it|It must) .*")
                        || hint.check().toString().contains("this method"))
                .isEmpty();
    }

    @Test
    void theSkeletonHasAllMethodsOfHints() {
        assertThat(ALL.stream().flatMap(hint -> hint.method().stream()).distinct())
                .filteredOn(method -> !isMethodOfSkeleton(method))
                .isEmpty();
    }
}
