// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.check.Cost;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Mistake;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.RuleKind;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.load.TodoTexts;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The result of a grading. Other programs read its JSON form, so the names of its components must not change.
 *
 * @param score points that were earned
 * @param max points that could be earned without a bonus
 * @param seed base from which the seed of each run was derived; 0 if it is secret
 * @param layers implementation of each layer, by its label
 * @param notes remarks about the choice of layers, one sentence each
 * @param noteTexts the notes as texts; empty if a stored report lacks them
 */
public record GradeReport(
        long score,
        long max,
        long seed,
        Map<String, String> layers,
        List<String> notes,
        List<Lab> labs,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<StoredText> noteTexts) {

    /** Adds what a stored report may lack. */
    public GradeReport {
        noteTexts = Objects.requireNonNullElse(noteTexts, List.of());
    }

    /** A report whose notes cannot be translated. */
    public GradeReport(
            long score, long max, long seed, Map<String, String> layers, List<String> notes, List<Lab> labs) {
        this(score, max, seed, layers, notes, labs, List.of());
    }

    /** This report with one more step, at the end of {@code lab}. */
    public GradeReport with(String lab, Step step) {
        Map<String, Lab> all = new TreeMap<>();
        labs.forEach(each -> all.put(each.lab, each));
        Lab old = all.getOrDefault(lab, new Lab(lab, 0, 0, Map.of(), List.of()));
        List<Step> steps = Stream.concat(old.steps.stream(), Stream.of(step)).toList();
        all.put(lab, new Lab(lab, old.score + step.score, old.max + step.max, old.layers, steps));
        return new GradeReport(
                score + step.score, max + step.max, seed, layers, notes, List.copyOf(all.values()), noteTexts);
    }

    /** This report with only the tests that meet {@code condition}. A step without tests is removed. */
    public GradeReport filterTests(Predicate<Test> condition) {
        return withTestsOfSteps(tests -> tests.stream().filter(condition).toList());
    }

    /** This report, in which {@code change} has replaced each test. */
    public GradeReport mapTests(UnaryOperator<Test> change) {
        return withTestsOfSteps(tests -> tests.stream().map(change).toList());
    }

    private GradeReport withTestsOfSteps(UnaryOperator<List<Test>> change) {
        List<Lab> empty = labs.stream()
                .map(lab -> new Lab(lab.lab, 0, 0, lab.layers, List.of()))
                .toList();
        GradeReport changed = new GradeReport(0, 0, seed, layers, notes, empty, noteTexts);
        for (Lab lab : labs) {
            for (Step step : lab.steps) {
                List<Test> tests = change.apply(step.tests);
                if (!tests.isEmpty()) {
                    changed = changed.with(
                            lab.lab,
                            Step.of(step.step, step.status, tests, step.unwrittenMethods)
                                    .with(step.costs));
                }
            }
        }
        return changed;
    }

    /** The points that can be earned above {@link #max}. */
    public long bonus() {
        return allSteps().mapToLong(Step::bonus).sum();
    }

    /** A score with its maximum; or with the possible bonus, if nothing is required. */
    public static Text scoreText(long score, long max, long bonus) {
        return max == 0 && bonus > 0
                ? Text.of("course.score-of-bonus", score, bonus)
                : Text.verbatim(score + "/" + max);
    }

    /** The notes in the reader's language. */
    public List<String> shownNotes() {
        return StoredText.or(noteTexts, notes).stream().map(Failure::shownLine).toList();
    }

    /**
     * The result of a lab.
     *
     * @param layers implementation of each layer, by its label
     */
    public record Lab(String lab, long score, long max, Map<String, String> layers, List<Step> steps) {}

    /**
     * The result of a step.
     *
     * @param unwrittenMethods methods that are still to be written; empty if the step has passed
     * @param costs what was measured for its rules of cost, the tightest first; empty unless the whole step has passed
     */
    public record Step(
            String step,
            long score,
            long max,
            Status status,
            List<Test> tests,
            @JsonIgnore List<UnwrittenMethod> unwrittenMethods,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Cost> costs) {

        /** Adds what a stored report may lack. */
        public Step {
            unwrittenMethods = Objects.requireNonNullElse(unwrittenMethods, List.of());
            costs = Objects.requireNonNullElse(costs, List.of());
        }

        /** Whether a method of this step is still to be written. */
        public boolean hasGaps() {
            return !unwrittenMethods.isEmpty();
        }

        /** The result of a step without unwritten methods. */
        public Step(String step, long score, long max, Status status, List<Test> tests) {
            this(step, score, max, status, tests, List.of(), List.of());
        }

        /** The result of a step whose points are those of its {@code tests}. */
        public static Step of(String step, Status status, List<Test> tests, List<UnwrittenMethod> unwrittenMethods) {
            long score = tests.stream().mapToLong(Test::earned).sum();
            return new Step(
                    step,
                    score,
                    tests.stream().mapToLong(Test::points).sum(),
                    status,
                    tests,
                    unwrittenMethods,
                    List.of());
        }

        /** This result with its costs. */
        public Step with(List<Cost> measured) {
            return new Step(step, score, max, status, tests, unwrittenMethods, measured);
        }

        /** The points that can be earned above {@link #max}. */
        public long bonus() {
            return tests.stream().mapToLong(Test::bonus).sum();
        }
    }

    /**
     * The result of a test.
     *
     * @param points what the test adds to the maximum
     * @param earned {@code points} and {@code bonus} if it passed, otherwise 0
     * @param runs number of runs
     * @param seed seed of the run that did not pass; the {@code seed} of the whole grading if the test passed or its
     *     failure does not belong to one run
     * @param coverage how often the runs reached certain situations
     * @param traceHash hash of all events of all runs
     * @param failure why the test did not pass; null if it passed
     * @param step step that the test belongs to
     * @param kind how the test exercises the code; null if a stored report lacks it
     * @param bonus what the test is worth if it is not required; its {@code points} are then 0
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Test(
            String name,
            String title,
            long points,
            long earned,
            Status status,
            @JsonProperty("schedules") long runs,
            long events,
            double virtualSeconds,
            long seed,
            Map<String, Long> coverage,
            String traceHash,
            Failure failure,
            @JsonIgnore String step,
            TestKind kind,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long bonus) {

        /** This result, whose points are a bonus. */
        public Test asBonus() {
            return new Test(
                    name,
                    title,
                    0,
                    earned,
                    status,
                    runs,
                    events,
                    virtualSeconds,
                    seed,
                    coverage,
                    traceHash,
                    failure,
                    step,
                    kind,
                    points + bonus);
        }

        /** The title in the reader's language. */
        public String shownTitle() {
            return TestTitles.of(name, title).shown();
        }
    }

    /**
     * Why a test did not pass. Components that are not known are null or 0. All words are English, and reading a stored
     * report needs no key of the catalogue.
     *
     * @param property violated property
     * @param layer label of the faulty layer, or {@link #UNKNOWN_LAYER}
     * @param message the words of the facts, in one line
     * @param schedule file with the fault schedule of the failed run
     * @param trace file with the trace of the failed run
     * @param picture HTML page that shows the failed run as a diagram
     * @param replay command that repeats the failed run
     * @param atSeconds virtual time of the failure
     * @param atEvent number of events before the failure
     * @param story description of the failed run, one line per fault or event
     * @param hint a question that leads to the usual cause of such a violation
     * @param handout section of the handout about this step
     * @param kind see {@link Finding#kind}
     * @param rules see {@link Finding#reportedRules}
     * @param arguments the values in the facts
     * @param events numbers of the events that the failure is about
     * @param mistake the first wrong action, if the violation is only its consequence
     * @param texts the message, the story and the hint as texts, from which they are shown
     * @param facts what has happened; only the words if the report was read from a file
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Failure(
            Property property,
            String layer,
            String message,
            String schedule,
            String trace,
            String picture,
            String replay,
            double atSeconds,
            long atEvent,
            List<String> story,
            String hint,
            String handout,
            String kind,
            List<String> rules,
            List<Argument> arguments,
            List<Long> events,
            FirstMistake mistake,
            Texts texts,
            @JsonIgnore Text facts) {

        /** A {@link Mistake} as it is stored. The components mean the same as those of the failure. */
        @JsonIgnoreProperties(ignoreUnknown = true)
        public record FirstMistake(String message, long event, String kind, List<String> rules, StoredText text) {

            static FirstMistake of(Mistake mistake) {
                Finding finding = new Finding(null, mistake.facts());
                return new FirstMistake(
                        singleLine(mistake.facts()),
                        mistake.event(),
                        mistake.facts().key(),
                        finding.rules(),
                        stored(mistake.facts()));
            }
        }

        /** Each component is null if only its words are known. */
        @JsonInclude(JsonInclude.Include.NON_NULL)
        public record Texts(StoredText message, List<StoredText> story, StoredText hint) {}

        /** The layer of a failure that no layer has caused alone. */
        public static final String UNKNOWN_LAYER = "unknown";

        /** A longer message is cut off. */
        public static final int MAX_MESSAGE_LENGTH = 1_000;

        /** Whether the code has broken a {@linkplain RuleKind#COST rule of cost}, and nothing worse was observed. */
        @JsonIgnore
        public boolean isOnlyCost() {
            return rules != null && RuleKind.isOnlyCost(property, rules);
        }

        private static final int MAX_ARGUMENTS = 100;

        private static final Text SKIPPING = Text.of("run.skipped");

        /** Adds what a stored report may lack. */
        public Failure {
            kind = kind == null ? EarlierReports.kindOf(message) : kind;
            rules = Objects.requireNonNullElse(rules, List.of());
            arguments = Objects.requireNonNullElse(arguments, List.of());
            events = Objects.requireNonNullElse(events, List.of());
            texts = Objects.requireNonNullElse(texts, new Texts(null, null, null));
            facts = Objects.requireNonNullElse(facts, Text.verbatim(message));
        }

        /** A failure about which only {@code message} is known. It may have several lines. */
        public static Failure ofMessage(Text message) {
            return new Failure(
                    null,
                    null,
                    message.toString(),
                    null,
                    null,
                    null,
                    null,
                    0,
                    0,
                    List.of(),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    new Texts(new StoredText(message), null, null),
                    null);
        }

        /** Why a test did not pass, although it has violated no property. */
        public static Failure of(Text reason) {
            return of(new Finding(null, reason), null, Run.NONE, null, null);
        }

        /** The failure with this finding; {@code layer}, {@code hint} and {@code handout} may be null. */
        public static Failure of(Finding finding, String layer, Run run, Text hint, String handout) {
            Text facts = finding.facts();
            return new Failure(
                    finding.property(),
                    layer,
                    singleLine(facts),
                    run.schedule(),
                    run.trace(),
                    run.picture(),
                    run.replay(),
                    run.micros() / 1e6,
                    run.events(),
                    run.story().stream()
                            .map(line -> UntrustedText.printable(line.toString()))
                            .toList(),
                    hint == null ? null : hint.toString(),
                    handout,
                    facts.has(FindingTrait.SKIPPED) ? SKIPPING.key() : finding.kind(),
                    finding.reportedRules(),
                    facts.arguments().stream()
                            .distinct()
                            .limit(MAX_ARGUMENTS)
                            .map(Failure::printable)
                            .toList(),
                    Stream.concat(
                                    finding.events().stream(),
                                    run.endedByEvent() ? Stream.of(run.events()) : Stream.empty())
                            .distinct()
                            .toList(),
                    /* mistake= */ null,
                    new Texts(
                            stored(facts),
                            run.story().stream().map(Failure::stored).toList(),
                            hint == null ? null : stored(hint)),
                    facts);
        }

        private static StoredText stored(Text text) {
            return new StoredText(text.limitedTo(MAX_MESSAGE_LENGTH).withStrings(UntrustedText::printable));
        }

        private static Argument printable(Argument argument) {
            return argument.value() instanceof String string
                    ? new Argument(argument.name(), argument.type(), UntrustedText.printable(string))
                    : argument;
        }

        /** The words of {@code facts}, parts of which may come from code under test, as one line of limited length. */
        public static String singleLine(Text facts) {
            return singleLine(facts.toString());
        }

        /** Like {@link #singleLine(Text)}, in the reader's language. */
        public static String shownLine(Text facts) {
            Text translated = facts.partsWith(FindingTrait.TO_DO)
                    .reduce(facts, (all, task) -> all.replace(task, task.withStrings(Failure::shownTask)));
            return singleLine(translated.shown());
        }

        private static String shownTask(String message) {
            return TodoTexts.ofMessage(message).shown();
        }

        /** The message as a text, which may have several lines. */
        public Text messageText() {
            return StoredText.or(texts.message(), message);
        }

        /** The message in the reader's language. */
        public String shownMessage() {
            return shownLine(messageText());
        }

        List<Text> storyTexts() {
            return StoredText.or(texts.story(), Objects.requireNonNullElse(story, List.of()));
        }

        /** The story in the reader's language. */
        public List<String> shownStory() {
            return storyTexts().stream()
                    .map(line -> UntrustedText.printable(line.shown()))
                    .toList();
        }

        /** The hint in the reader's language; null if there is none. */
        public String shownHint() {
            return hint == null ? null : StoredText.or(texts.hint(), hint).shown();
        }

        /** The section of the handout in the reader's language; null if there is none. */
        public String shownHandout() {
            return handout == null ? null : Text.page(handout).shown();
        }

        private static String singleLine(String words) {
            String start = words.length() <= MAX_MESSAGE_LENGTH ? words : words.substring(0, MAX_MESSAGE_LENGTH) + " …";
            return start.replaceAll("[\\p{C}\\p{Z}]+", " ").strip();
        }

        /** The facts about a test that is skipped, because other tests of its step have failed for this reason. */
        public static Text skipped(Text reason) {
            return Text.concat(SKIPPING, reason);
        }

        /** Whether the test was skipped, because other tests of its step had already failed for the same reason. */
        public boolean wasSkipped() {
            return FindingTrait.SKIPPED.isDeclaredBy(kind);
        }

        /** Whether the test was not run, because it needs the student's own code of an earlier lab, which fails. */
        public boolean needsEarlierLab() {
            return FindingTrait.NEEDS_EARLIER_LAB.isDeclaredBy(kind);
        }

        /** The facts, without the remark that the test was skipped. */
        Text reason() {
            return facts.replace(SKIPPING, Text.EMPTY);
        }

        /** The violation as data. */
        public Finding finding() {
            return new Finding(property, facts);
        }

        /** The first wrong action, if the violation is only its consequence. */
        public Optional<Mistake> firstMistake() {
            return Optional.ofNullable(mistake)
                    .map(first -> new Mistake(first.event, StoredText.or(first.text, first.message)));
        }

        /** What the student has to fix: the first wrong action, or else the violation. */
        public Finding cause() {
            return new Finding(property, facts).cause(firstMistake());
        }

        /** The rules that the report quotes: those of the first wrong action if it names any, or else those of the violation. */
        public List<String> brokenRules() {
            return mistake == null || mistake.rules().isEmpty() ? rules : mistake.rules();
        }

        /** The label of the layer that an experiment has shown to be faulty. */
        public Optional<String> faultyLayer() {
            return Optional.ofNullable(layer).filter(label -> !label.equals(UNKNOWN_LAYER));
        }

        /** This failure with its first wrong action. */
        public Failure with(Optional<Mistake> first) {
            return with(hint, first.map(FirstMistake::of).orElse(null), texts);
        }

        /** This failure with one more sentence in its hint. */
        public Failure withHintFollowedBy(Text sentence) {
            Text longer = hint == null ? sentence : Text.sentences(StoredText.or(texts.hint(), hint), sentence);
            return with(longer.toString(), mistake, new Texts(texts.message(), texts.story(), stored(longer)));
        }

        private Failure with(String newHint, FirstMistake newMistake, Texts newTexts) {
            return new Failure(
                    property,
                    layer,
                    message,
                    schedule,
                    trace,
                    picture,
                    replay,
                    atSeconds,
                    atEvent,
                    story,
                    newHint,
                    handout,
                    kind,
                    rules,
                    arguments,
                    events,
                    newMistake,
                    newTexts,
                    facts);
        }

        /** This failure without its files and its replay command, which reveal the seed. */
        public Failure withoutFiles() {
            return new Failure(
                    property, layer, message, null, null, null, null, atSeconds, atEvent, story, hint, handout, kind,
                    rules, arguments, events, mistake, texts, facts);
        }

        /**
         * The failed run, with the files and the command that {@link Failure} describes.
         *
         * @param events number of events until the failure
         * @param endedByEvent whether the last of them caused it
         */
        public record Run(
                long micros,
                long events,
                boolean endedByEvent,
                List<Text> story,
                String schedule,
                String trace,
                String picture,
                String replay) {
            /** Stands for a failure that no single run shows. */
            public static final Run NONE = new Run(0, 0, false, List.of(), null, null, null, null);
        }
    }

    /** Result of a test or of a step. */
    public enum Status {
        /** All runs passed. */
        PASSED,
        /** A run violated a property. */
        FAILED,
        /** A run reached code that is still to be written. */
        NOT_STARTED,
        /** The result is inconclusive: coverage was too low, or the test could not be run. */
        INCONCLUSIVE,
        /** The grader itself failed. */
        ERROR;

        /** The most serious of {@code statuses}. */
        public static Status worst(List<Status> statuses) {
            return Stream.of(ERROR, FAILED, INCONCLUSIVE, NOT_STARTED)
                    .filter(statuses::contains)
                    .findFirst()
                    .orElse(PASSED);
        }

        /**
         * Whether a step whose tests have these statuses is not started: none passed, none ended with a grader error,
         * and at least one reached a {@code TodoException}. Failed tests are allowed, because some unwritten methods do
         * nothing instead of throwing that exception.
         */
        public static boolean isNotStarted(List<Status> statuses) {
            return statuses.contains(NOT_STARTED) && !statuses.contains(PASSED) && !statuses.contains(ERROR);
        }

        /** Name of the status in JSON reports. */
        @JsonValue
        public String label() {
            return this == INCONCLUSIVE
                    ? "did-not-test"
                    : name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Whether all required points were earned. A bonus does not make up for any. */
    @JsonIgnore
    public boolean hasFullMarks() {
        return score >= max && allTests().allMatch(test -> test.earned() >= test.points());
    }

    /** Whether the grader itself failed in any test. */
    @JsonIgnore
    public boolean hasErrors() {
        return allSteps().anyMatch(step -> step.status() == Status.ERROR);
    }

    /** The steps of all labs. */
    public Stream<Step> allSteps() {
        return labs.stream().flatMap(lab -> lab.steps().stream());
    }

    /** The tests of all steps. */
    public Stream<Test> allTests() {
        return allSteps().flatMap(step -> step.tests().stream());
    }
}
