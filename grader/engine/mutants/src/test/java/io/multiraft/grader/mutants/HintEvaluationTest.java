// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.mutants.HintEvaluation.Fit;
import io.multiraft.grader.mutants.HintEvaluation.Result;
import io.multiraft.grader.mutants.WrittenPage.Marks;
import io.multiraft.grader.report.StorySize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HintEvaluationTest {
    private static final Result GOOD = result(true, Fit.RIGHT, Marks.EVENTS, List.of());

    private static Result result(boolean killed, Fit fit, Marks page, List<String> english) {
        return result("lab1", 8, killed, fit, page, List.of(), english);
    }

    private static Result result(
            String lab, int events, boolean killed, Fit fit, Marks page, List<String> gaps, List<String> english) {
        return result(lab, events, killed, fit, page, gaps, english, List.of("1A.9"));
    }

    private static Result naming(String... rules) {
        return result("lab1", 8, true, Fit.RIGHT, Marks.EVENTS, List.of(), List.of(), List.of(rules));
    }

    private static Result result(
            String lab,
            int events,
            boolean killed,
            Fit fit,
            Marks page,
            List<String> gaps,
            List<String> english,
            List<String> named) {
        return new Result(
                "id",
                lab,
                "1A",
                List.of("1A.9"),
                killed,
                fit,
                null,
                null,
                null,
                null,
                null,
                new StorySize(events, 1, false),
                named,
                null,
                List.of("1A.8"),
                page,
                NamedLine.NONE,
                gaps,
                english);
    }

    private static boolean meetsGoal(int good, Result other) {
        List<Result> results = new ArrayList<>(Collections.nCopies(good, GOOD));
        results.add(other);
        return new HintEvaluation.Report(results).meetsGoal();
    }

    @Test
    void oneHintInTenMayBeUnspecific() {
        Result unspecific = result(true, Fit.UNSPECIFIC, Marks.VALUES, List.of());

        assertThat(meetsGoal(9, unspecific)).isTrue();
        assertThat(meetsGoal(8, unspecific)).isFalse();
    }

    @Test
    void oneFirstRuleInTwentyMayBeWrongAndOneInTenOfALab() {
        List<Result> lab1 = new ArrayList<>(Collections.nCopies(9, GOOD));
        lab1.add(naming("1A.8", "1A.9"));
        Result ofLab2 = result("lab2", 8, true, Fit.RIGHT, Marks.EVENTS, List.of(), List.of());
        IntPredicate meetsGoalWithLab2 = good -> new HintEvaluation.Report(
                        Stream.concat(lab1.stream(), Collections.nCopies(good, ofLab2).stream())
                                .toList())
                .meetsGoal();

        assertThat(meetsGoalWithLab2).accepts(0, 10).rejects(9);
        assertThat(meetsGoal(8, naming("1A.8", "1A.9"))).isFalse();
    }

    @Test
    void aHintMayQuoteTheRuleOfItsReportButMustNotGuessAWrongOne() {
        Function<String, Result> withReportOf =
                rule -> result("lab1", 8, true, Fit.WRONG, Marks.EVENTS, List.of(), List.of(), List.of(rule));

        assertThat(meetsGoal(99, withReportOf.apply("1A.8"))).isTrue();
        assertThat(meetsGoal(99, withReportOf.apply("general.progress"))).isFalse();
    }

    @Test
    void eachReportNamesOneOrTwoRules() {
        assertThat(List.of(naming(), naming("1A.9", "1A.8", "1A.7"))).noneMatch(flawed -> meetsGoal(99, flawed));
    }

    @Test
    void oneStoryInTenMayBeLongInEachLab() {
        assertThat(meetsGoal(9, result("lab1", 9, true, Fit.RIGHT, Marks.EVENTS, List.of(), List.of())))
                .isTrue();
        assertThat(meetsGoal(99, result("lab2", 9, true, Fit.RIGHT, Marks.EVENTS, List.of(), List.of())))
                .isFalse();
    }

    @Test
    void aSingleOtherFlawMissesTheGoal() {
        assertThat(List.of(
                        result(false, Fit.RIGHT, Marks.EVENTS, List.of()),
                        result("lab1", 8, true, Fit.RIGHT, Marks.EVENTS, List.of("n3 is missing"), List.of()),
                        result(true, Fit.WRONG, Marks.EVENTS, List.of()),
                        result(true, Fit.NO_HINT, null, List.of()),
                        result(true, Fit.RIGHT, Marks.NOTHING, List.of()),
                        result(true, Fit.RIGHT, Marks.EVENTS, List.of("is not translated"))))
                .noneMatch(flawed -> meetsGoal(99, flawed));
    }

    private static WrittenPage page(String heading, String timeline) {
        String data = "<script type=\"application/json\" id=\"%s\">%s</script>";
        return WrittenPage.parse(data.formatted("heading-data", heading.replace('\'', '"'))
                + data.formatted("timeline", timeline.replace('\'', '"'))
                + data.formatted("messages", "{}"));
    }

    @Test
    void aDiagramNeedsAKeyEventAndAPageWithoutOneAValue() {
        String values = "{'evidence': {'values': [{}]}}";

        assertThat(page("{}", "{'events': [{}, {}], 'keyEvents': [0]}").marks()).isEqualTo(Marks.EVENTS);
        assertThat(page(values, "{'events': [{}, {}]}").marks()).isEqualTo(Marks.NOTHING);
        assertThat(page(values, "{}").marks()).isEqualTo(Marks.VALUES);
        assertThat(page("{}", "{}").marks()).isEqualTo(Marks.NOTHING);
    }

    @Test
    void whatTheCodePrintsIsNoTextOfThePage() {
        assertThat(page("{'facts': 'a'}", "{'events': [{'name': 'b', 'prints': ['c']}]}")
                        .texts())
                .containsExactly("a", "b");
    }

    @Test
    void sentencesAreEnglishButCodeAndNamesAreNot() {
        assertThat(EnglishPhrases.in("节点 n1 votes for itself。The log is empty."))
                .containsExactly("votes for itself", "The log is empty");
        assertThat(EnglishPhrases.in(
                        "条目 put k v，append x vv，put it back，值 \"…b c d e\"，append the entry，put it into effect"))
                .containsExactly("put it back", "append the entry", "put it into effect");
        assertThat(EnglishPhrases.in("运行 ./lab course new --lang zh；term=1 granted=true done，"
                        + "任期（election timeout）见 RaftNode.requestVote 和 docs/zh/lab1-raft.md：\"a b c\""))
                .isEmpty();
    }
}
