// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.MoreCollectors;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each step of a handout has its picture, its rules, its folded parts and questions, in both languages. */
class HandoutsTest {
    private static final Pattern FOLDED = Pattern.compile("(?s)<details>.*?</details>");
    private static final Pattern FINE_PRINT =
            Pattern.compile("(?s)<details><summary>(?:Fine print|细则)</summary><a id=\"([^\"]+)\"></a>\n.*?</details>");
    private static final Pattern MISTAKES =
            Pattern.compile("(?s)<summary>(?:Common mistakes|常见错误)</summary>(.*?)</details>");
    private static final Pattern LABEL =
            Pattern.compile("<sub>([\\w.-]+)(?:, |，)(?!limit|detail|table|限制|补充|表)[^,，<]+</sub>");
    private static final Pattern PART_LABEL =
            Pattern.compile("<sub>([\\w.-]+)[^<]*(?:limit|detail|table|限制|补充|表)</sub>");
    private static final Pattern NEXT_BLOCK = Pattern.compile("\n(?=- )|\n\n");
    private static final Pattern QUESTION = Pattern.compile("([?？])</summary>\n\n\\S");
    private static final Pattern TASK_OR_CHECK =
            Pattern.compile("(?m)^(?:\\*\\*(?:Check\\.|检查：)\\*\\* `)?(### \\d[A-Z][,，].*?(?= <a |$)|(?<=`)[^`]+)");
    private static final Pattern RECIPE = Pattern.compile("(?s)<details><summary>(?:Recipe|实现建议).*?</details>");
    private static final Pattern CODE = Pattern.compile("(?s)(```.*?```|`[^`]+`)");
    private static final Pattern GRADED = Pattern.compile("\\./lab grade (\\w+)");

    /** What creates or executes one of a group's own commands. */
    private static final Pattern GROUP_COMMAND =
            Pattern.compile("GroupCommands\\.(?!clientCommand)|`GroupState\\.install`");

    static Stream<Arguments> steps() {
        return LabStep.ALL.stream()
                .flatMap(step -> Stream.of(Language.values())
                        .map(language -> Arguments.of(Named.of(step.name(), step), language)));
    }

    /** Reports and hints print this link. */
    @ParameterizedTest
    @MethodSource("steps")
    void theLinkOfARuleLeadsToTheOpenTextOrTheFinePrintThatHasIt(LabStep step, Language language) {
        Map<String, String> links = new LinkedHashMap<>();
        for (Section section : Section.allOf(textOf(step, language))) {
            all(LABEL, FOLDED.matcher(section.text()).replaceAll(""))
                    .forEach(rule -> links.put(rule, section.anchor()));
            List<MatchResult> folds =
                    FINE_PRINT.matcher(section.text()).results().toList();
            assertThat(folds).as("the fine print of %s", section.anchor()).hasSizeLessThan(2);
            folds.forEach(fold -> all(LABEL, fold.group()).forEach(rule -> links.put(rule, fold.group(1))));
        }
        assertThat(links.keySet()).containsExactlyElementsOf(step.rules());
        links.forEach((rule, anchor) -> assertThat(new Rule(rule).section()).isEqualTo(step.page() + "#" + anchor));
    }

    @ParameterizedTest
    @MethodSource("steps")
    void limitsAndDetailsStandOnlyInTheFinePrint(LabStep step, Language language) {
        assertThat(FINE_PRINT.matcher(textOf(step, language)).replaceAll(""))
                .doesNotContainPattern("(limit|detail|限制|补充)</sub>");
    }

    /** Each begins with its symptom, in bold. */
    @ParameterizedTest
    @MethodSource("steps")
    void aStepFoldsAtMostFiveCommonMistakes(LabStep step, Language language) {
        List<String> lists = all(MISTAKES, textOf(step, language));
        assertThat(lists).hasSize(step.isWarmUp() ? 0 : 1);
        for (String list : lists) {
            assertThat(Splitter.on(NEXT_BLOCK).omitEmptyStrings().split(list))
                    .hasSizeBetween(1, 5)
                    .allMatch(mistake -> mistake.startsWith("- **"));
        }
    }

    /** A course can give a step other points. */
    @ParameterizedTest
    @MethodSource("steps")
    void aStepPromisesNoNumberOfPoints(LabStep step, Language language) {
        assertThat(textOf(step, language)).doesNotContainPattern("\\d+\\sof\\s\\d+\\spoints|满分 \\d");
    }

    @Test
    void theOpenTextOfTheFourLabsStaysShort() {
        String all = LabStep.ALL.stream()
                .filter(step -> !step.optional())
                .map(LabStep::page)
                .distinct()
                .map(GraderSources::read)
                .collect(Collectors.joining());
        assertThat(countOpenWords(all)).isLessThanOrEqualTo(12_000);
        assertThat(countOpenWords(GraderSources.read("docs/lab4-shardkv.md"))).isLessThanOrEqualTo(3_800);
    }

    private static long countOpenWords(String text) {
        return Pattern.compile("\\S+")
                .matcher(FOLDED.matcher(text).replaceAll(""))
                .results()
                .count();
    }

    @ParameterizedTest
    @MethodSource("steps")
    void eachLabelShowsTheKindOfItsRuleAndNoBulletMixesKinds(LabStep step, Language language) {
        String text = textOf(step, language);
        String comma = language == Language.CHINESE ? "，" : ", ";
        Rule.findAll(step.rules())
                .forEach(rule -> assertThat(text)
                        .contains(
                                "<sub>" + rule.id() + comma + rule.kind().word().in(language) + "</sub>"));
        for (String block : Splitter.on(NEXT_BLOCK).split(text)) {
            assertThat(all(LABEL, block).stream().map(id -> new Rule(id).kind()).distinct())
                    .as("split this by the kinds of its rules: %s", block)
                    .hasSizeLessThan(2);
        }
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aLimitDetailOrTableStandsInTheSectionOfItsFirstRule(LabStep step, Language language) {
        for (Section section : Section.allOf(textOf(step, language))) {
            assertThat(all(PART_LABEL, section.text())).as(section.anchor()).isSubsetOf(all(LABEL, section.text()));
        }
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aStepOpensWithItsPictureAndEndsWithQuestions(LabStep step, Language language) {
        String text = textOf(step, language);
        assertThat(all(QUESTION, text.substring(text.lastIndexOf("</sub>")))).hasSizeBetween(2, 3);
        if (!step.optional()) {
            assertThat(text.substring(0, text.indexOf("<sub>")))
                    .contains("images/handouts/" + step.name().toLowerCase(Locale.ROOT) + language.suffix() + ".svg");
        }
    }

    /** A learner with a design of their own has none of the skeleton's classes. The warm-up is part of both starts. */
    @ParameterizedTest
    @EnumSource(Language.class)
    void outsideItsRecipesAHandoutNamesNoClassOfTheSkeleton(Language language) {
        Set<String> classes = Skeleton.allFiles(GraderSources.HOME).keySet().stream()
                .map(path -> path.replaceAll(".*/|\\.java", ""))
                .filter(name -> !name.equals("PreVote")) // also an RPC
                .collect(Collectors.toSet());
        for (LabStep step : LabStep.ALL) {
            if (!step.isWarmUp()) {
                String page = Text.page(step.page()).in(language);
                String text = RECIPE.matcher(GraderSources.read(page)).replaceAll("");
                assertThat(all(CODE, text).stream().flatMap(Pattern.compile("\\W+")::splitAsStream))
                        .as(page)
                        .filteredOn(classes::contains)
                        .isEmpty();
            }
        }
    }

    @Test
    void theChecksOfARecipeAreTestsOfItsStep() {
        TestCatalogue catalogue = new TestCatalogue();
        for (LabStep step : LabStep.ALL) {
            List<String> targets = all(GRADED, textOf(step, Language.ENGLISH));
            assertThat(all(GRADED, textOf(step, Language.CHINESE))).isEqualTo(targets);
            for (String target : targets) {
                if (!target.matches("lab\\d|\\d[A-Z]")) {
                    assertThat(catalogue.select(List.of(target)))
                            .extracting(TestCase::step)
                            .as(target)
                            .containsOnly(step.name());
                }
            }
        }
    }

    static Stream<Arguments> requiredSteps() {
        return steps().filter(arguments -> !((LabStep) ((Named<?>) arguments.get()[0]).getPayload()).optional());
    }

    /** Reports name a task by its number and its title. */
    @ParameterizedTest
    @MethodSource("requiredSteps")
    void aStepHasTheTasksThatTheGraderKnows(LabStep step, Language language) {
        List<String> expected = new ArrayList<>();
        for (LabTask task : LabTask.of(step.name())) {
            expected.add("### " + step.name() + (language == Language.CHINESE ? "，" : ", ")
                    + task.heading().in(language));
            expected.add(task.command());
            assertThat(all(LABEL, textOf(task, language)))
                    .as("the rules of %s", task.name())
                    .isEqualTo(task.rules());
        }
        assertThat(all(TASK_OR_CHECK, textOf(step, language))).isNotEmpty().isEqualTo(expected);
    }

    /** A task may state a part of a later rule, and then cites that rule. */
    @ParameterizedTest
    @MethodSource("requiredSteps")
    void aCheckTestsNoRuleThatOnlyALaterTaskStates(LabStep step, Language language) {
        TestCatalogue catalogue = new TestCatalogue();
        StringBuilder read = new StringBuilder();
        for (LabTask task : LabTask.of(step.name())) {
            read.append(textOf(task, language));
            assertThat(catalogue.select(task.tests()).stream().flatMap(test -> test.rules().stream()))
                    .as("the rules of the check of %s", task.name())
                    .filteredOn(rule -> LabTask.of(step.name()).stream()
                            .anyMatch(stating -> stating.rules().contains(rule)))
                    .allMatch(rule -> Pattern.compile(Pattern.quote(rule) + "\\b")
                            .matcher(read)
                            .find());
        }
    }

    @ParameterizedTest
    @MethodSource("requiredSteps")
    void aTaskThatAddsACommandToAGroupsLogSaysWhoHandlesIt(LabStep step, Language language) {
        for (LabTask task : LabTask.of(step.name())) {
            String text = textOf(task, language);
            if (GROUP_COMMAND.matcher(text).find()) {
                assertThat(text).as(task.name()).contains("`ShardApplication.execute`");
            }
        }
    }

    private static String textOf(LabTask task, Language language) {
        return Section.allOf(textOf(task.step(), language)).stream()
                .filter(section -> task.handout().endsWith("#" + section.anchor()))
                .collect(MoreCollectors.onlyElement())
                .text();
    }

    @ParameterizedTest
    @MethodSource("requiredSteps")
    void aStepHasItsInvariantsAndAPredictionBeforeItsFirstRule(LabStep step, Language language) {
        String text = textOf(step, language);
        assertThat(text.substring(0, text.indexOf("<sub>")))
                .containsSubsequence(
                        language == Language.CHINESE
                                ? List.of("**核心思想", "\n1. ", "\n2. ", "**先预测", "<details>")
                                : List.of("**The idea.**", "\n1. ", "\n2. ", "**Predict.**", "<details>"));
    }

    /** The section to which the grader links, with its subsections. */
    private static String textOf(LabStep step, Language language) {
        String[] link = Text.page(step.handout()).in(language).split("#", 2);
        String text = Section.allOf(GraderSources.read(link[0])).stream()
                .dropWhile(section -> !section.anchor().equals(link[1]))
                .takeWhile(section ->
                        section.anchor().equals(link[1]) || section.text().startsWith("###"))
                .map(Section::text)
                .collect(Collectors.joining());
        assertThat(text).as(step.handout()).startsWith("## " + step.name() + " ");
        return text;
    }

    private static List<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }
}
