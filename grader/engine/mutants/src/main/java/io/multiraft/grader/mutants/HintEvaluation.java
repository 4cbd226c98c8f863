// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.collect.Streams;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.Place;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ExceptionTrait;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.StorySize;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.SingleFailure;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks what a student with the bug of a mutant gets to read about the {@link PrimaryFailure} of its step: the first
 * hint, the page, the size and the events of the story, and the language of all these.
 */
public final class HintEvaluation {
    /** In each lab, at least this share of the reports must have the right rule, have the right hint, and be short. */
    private static final double MIN_SHARE_OF_LAB = 0.9;

    /** Over several labs, at least this share of the first rules must be right. */
    private static final double MIN_RIGHT_RULE_SHARE = 0.95;

    /** A longer list of rules that may be broken helps nobody. */
    private static final int MAX_NAMED_RULES = 2;

    /** How well a hint fits a mutant. */
    public enum Fit {
        /** It cites a rule that the mutant breaks. */
        RIGHT,
        /** It cites no rule of a step. */
        UNSPECIFIC,
        /** It cites only rules that the mutant does not break. */
        WRONG,
        /** No test of the mutant's step fails, or the patch is invalid. */
        NO_HINT;

        /** How {@code hint} fits a bug that breaks {@code rules}. */
        public static Fit of(Hint hint, List<String> rules) {
            return hint.cites().isEmpty() ? UNSPECIFIC : Collections.disjoint(hint.cites(), rules) ? WRONG : RIGHT;
        }

        @Override
        @JsonValue
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The advice for a mutant. Without a hint, the components from {@code test} to {@code line} are null.
     *
     * @param rules the rules that the mutant breaks
     * @param killed whether a test has reported an expected property
     * @param named the rules that the report quotes
     * @param cites the rules that the hint cites
     * @param gaps see {@link WrittenPage#gaps}; null if there is no page
     * @param english the English phrases in report, hint and page, if these are in another language
     */
    public record Result(
            String id,
            String lab,
            String step,
            List<String> rules,
            boolean killed,
            Fit fit,
            String test,
            Property property,
            Text facts,
            String message,
            List<String> story,
            StorySize size,
            List<String> named,
            String hint,
            List<String> cites,
            WrittenPage.Marks page,
            NamedLine line,
            List<String> gaps,
            List<String> english) {
        /** Whether the report names a rule, or two that no observation tells apart. */
        public boolean namesRule() {
            return named != null && !named.isEmpty() && named.size() <= MAX_NAMED_RULES;
        }

        /** Whether the first rule of the report is one that the mutant breaks. */
        public boolean hasRightRule() {
            return namesRule() && rules.contains(named.get(0));
        }

        /**
         * Whether the hint guesses a cause that the mutant does not have. A hint that quotes the rules of the report
         * makes no guess; {@link #hasRightRule} judges these rules.
         */
        boolean hasWrongGuess() {
            return fit == Fit.WRONG && !named.containsAll(cites);
        }

        /** Whether there is a first failure, and its explanation is short. */
        public boolean hasShortStory() {
            return size != null && size.isShort();
        }

        /** Whether the list of events or the page lacks the last event of something that the finding names. */
        public boolean lacksEvents() {
            return gaps != null && !gaps.isEmpty();
        }

        /** Whether it meets the demands that allow no exception. */
        boolean isFlawless() {
            return killed
                    && fit != Fit.NO_HINT
                    && namesRule()
                    && !hasWrongGuess()
                    && page != WrittenPage.Marks.NOTHING
                    && line != NamedLine.NOT_ON_PAGE
                    && !lacksEvents()
                    && english.isEmpty();
        }
    }

    /** The results for all mutants. */
    public record Report(List<Result> hints) {
        /** The number of results that meet {@code condition}. */
        public long count(Predicate<Result> condition) {
            return hints.stream().filter(condition).count();
        }

        /** The results of each lab. */
        public Map<String, Report> byLab() {
            return hints.stream()
                    .collect(Collectors.groupingBy(
                            Result::lab, TreeMap::new, Collectors.collectingAndThen(Collectors.toList(), Report::new)));
        }

        /** Whether no result has a flaw, and most reports of each lab name the right rule, have the right hint and are short. */
        public boolean meetsGoal() {
            Map<String, Report> labs = byLab();
            return hints.stream().allMatch(Result::isFlawless)
                    && labs.values().stream().allMatch(Report::isMostlyHelpful)
                    && (labs.size() == 1 || holdsFor(MIN_RIGHT_RULE_SHARE, Result::hasRightRule));
        }

        private boolean isMostlyHelpful() {
            return holdsFor(MIN_SHARE_OF_LAB, Result::hasRightRule)
                    && holdsFor(MIN_SHARE_OF_LAB, result -> result.fit == Fit.RIGHT)
                    && holdsFor(MIN_SHARE_OF_LAB, Result::hasShortStory);
        }

        private boolean holdsFor(double share, Predicate<Result> condition) {
            return count(condition) >= share * hints.size();
        }
    }

    private final PatchRunner runner;
    private final PatchRepository.Entry entry;
    private final PatchFile patch;
    private final CompiledLayers classes;
    private final Map<Path, String> changedFiles;
    private boolean killed;

    private HintEvaluation(PatchRunner runner, PatchRepository.Entry entry) throws BadPatchException {
        this.runner = runner;
        this.entry = entry;
        this.patch = PatchFile.read(entry.file(), PatchFile.Kind.MUTANT);
        this.classes = runner.compile(entry, patch);
        this.changedFiles = new PatchedReference(LabHome.path()).changedFiles(patch, entry.lab());
    }

    /**
     * Evaluates the mutant in {@code entry}.
     *
     * @param pages the folder in which its page is kept. Only then is the schedule shrunk, as in a grading
     */
    public static Result evaluate(PatchRunner runner, PatchRepository.Entry entry, Optional<Path> pages) {
        try {
            return new HintEvaluation(runner, entry).evaluate(pages);
        } catch (BadPatchException e) {
            return withoutHint(entry, "", List.of(), false);
        }
    }

    private Result evaluate(Optional<Path> pages) throws BadPatchException {
        List<TestCase> tests = runner.tests(entry, patch).stream()
                .filter(test -> test.step().equals(patch.step()))
                .toList();
        try (TemporaryFolder home = new TemporaryFolder("lab-hints")) {
            return primaryFailure(tests, home.path())
                    .map(failed -> review(failed, home.path(), pages))
                    .orElseGet(() -> withoutHint(entry, patch.step(), patch.rules(), isKilled()));
        }
    }

    private boolean isKilled() {
        return killed || MutantEvaluation.evaluate(runner, entry).killed();
    }

    /**
     * Runs the tests whose failure could come first. Random runs are made in rounds, and the first round with a failure is
     * the last one of that kind of test, as with few schedules.
     */
    private Optional<SingleFailure> primaryFailure(List<TestCase> tests, Path home) {
        Map<GradeReport.Test, SingleFailure> failures = new LinkedHashMap<>();
        Optional<GradeReport.Test> chosen = Optional.empty();
        for (TestKind kind : TestKind.values()) {
            long lastRound = Long.MAX_VALUE;
            for (EvaluationPlan.Slice slice : EvaluationPlan.of(
                    tests.stream().filter(test -> test.kind() == kind).toList(), "")) {
                if (slice.firstRun() > lastRound
                        || (chosen.isPresent()
                                && !PrimaryFailure.canReplace(slice.test().name(), kind, chosen.get()))) {
                    continue;
                }
                if (runner.run(slice.test(), slice.firstRun(), slice.endRunExclusive(), classes)
                        instanceof RunOutcome.Failure outcome) {
                    killed |= MutantEvaluation.properties(outcome).anyMatch(patch.expected()::contains);
                    SingleFailure failed = new SingleFailure(slice.test(), classes, outcome);
                    failures.put(failed.briefResult(home, runner.workers()), failed);
                    chosen = PrimaryFailure.among(List.copyOf(failures.keySet()));
                    lastRound = slice.firstRun();
                }
            }
        }
        return chosen.map(failures::get);
    }

    private Result review(SingleFailure failed, Path home, Optional<Path> pages) {
        GradeReport report = failed.report(home, runner.workers(), pages.isPresent());
        GradeReport.Failure failure =
                report.allTests().findFirst().orElseThrow().failure();
        Finding finding = failure.finding();
        Hint hint = Hints.forFinding(
                        failure.cause(), patch.step(), failed.test().name())
                .about(failure.brokenRules());
        Optional<String> html =
                Optional.ofNullable(failure.picture()).map(home::resolve).map(TextFile::read);
        html.ifPresent(content -> pages.ifPresent(
                folder -> FileAccess.write(folder.resolve(entry.lab()).resolve(entry.id() + ".html"), content)));
        Optional<WrittenPage> page = html.map(WrittenPage::parse);
        List<Place> places = page.isPresent() ? placesIn(failure, home) : List.of();
        return new Result(
                entry.id(),
                entry.lab(),
                patch.step(),
                patch.rules(),
                isKilled(),
                Fit.of(hint, patch.rules()),
                failed.test().name(),
                finding.property(),
                finding.facts(),
                failure.message(),
                failure.story(),
                StorySize.of(failure),
                failure.brokenRules(),
                hint.id(),
                hint.cites(),
                page.map(WrittenPage::marks)
                        .orElse(
                                failed.outcome().lastRun().isEmpty()
                                        ? WrittenPage.Marks.NO_RUN
                                        : WrittenPage.Marks.NOTHING),
                page.map(written -> NamedLine.of(places, written.timeline(), changedFiles))
                        .orElse(NamedLine.NONE),
                page.map(written -> written.gaps(failure)).orElse(null),
                EnglishPhrases.areUnwanted() ? english(texts(report, home, hint, page), finding, places) : List.of());
    }

    private static List<Place> placesIn(GradeReport.Failure failure, Path home) {
        return CodeSummary.readBeside(home.resolve(failure.picture()))
                .map(CodeSummary::places)
                .orElse(List.of());
    }

    private static List<String> texts(GradeReport report, Path home, Hint hint, Optional<WrittenPage> page) {
        StringWriter printed = new StringWriter();
        new TextReport(new PrintWriter(printed), home, TextReport.Extent.DETAILS).print(report, 1);
        List<String> texts = new ArrayList<>(List.of(printed.toString()));
        texts.addAll(
                List.of(hint.question().shown(), hint.explanation(List.of()).shown()));
        page.ifPresent(written -> texts.addAll(written.texts()));
        return texts;
    }

    /** The English phrases in {@code texts}, except for exceptions, and for the lines and messages of the code under test. */
    private List<String> english(List<String> texts, Finding finding, List<Place> places) {
        Stream<String> messages = finding.facts()
                .partsWith(ExceptionTrait.TYPE_AND_MESSAGE)
                .flatMap(part -> part.arguments().stream())
                .map(argument -> argument.value().toString());
        Stream<String> withTypes = finding.facts().arguments().stream()
                .map(argument -> argument.value().toString())
                .filter(value -> value.matches("(?s)[\\w.$]*(Exception|Error)\\b.*"));
        Stream<String> lines = places.stream().flatMap(place -> place.statement().stream());
        List<String> quoted = Streams.concat(messages, withTypes, lines).toList();
        List<String> phrases = texts.stream()
                .distinct()
                .flatMap(text -> EnglishPhrases.in(text).stream())
                .distinct()
                .filter(phrase -> quoted.stream().noneMatch(quotation -> quotation.contains(phrase)))
                .toList();
        return phrases.isEmpty() ? phrases : stringLiterals().without(phrases);
    }

    private StringLiterals stringLiterals() {
        Stream<Path> sources = Stream.concat(
                        Stream.of("solutions"), Stream.of(Layer.values()).map(Layer::module))
                .distinct()
                .map(module -> LabHome.path().resolve(module).resolve("src/main/java"));
        return StringLiterals.in(Stream.concat(Stream.of(entry.file()), sources));
    }

    private static Result withoutHint(PatchRepository.Entry entry, String step, List<String> rules, boolean killed) {
        return new Result(
                entry.id(),
                entry.lab(),
                step,
                rules,
                killed,
                Fit.NO_HINT,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                List.of());
    }
}
