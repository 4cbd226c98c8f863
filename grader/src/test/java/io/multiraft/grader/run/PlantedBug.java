// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.multiraft.grader.code.CodeSummary;
import io.multiraft.grader.code.CodeText;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.mutants.WrittenPage;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.testing.PatchFixture;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What a student gets to see who has written one lab like the reference, but with one bug. The reference stands in for
 * the other labs. Everything runs in this process.
 */
final class PlantedBug {
    private final Path home;
    private final TestCase test;
    private final CompiledLayers classes;
    private final TestRunner runner;
    private final FailureReporter reporter;
    private final PlannedTest planned;
    final RunOutcome.FailedInRun outcome;
    GradeReport.Failure failure;
    JsonNode timeline;

    /** Replaces the first match of the pattern {@code correct} in the class {@code type}, and runs a test until it fails. */
    PlantedBug(Path home, String testName, String type, String correct, String wrong) {
        this(home, testName, lab -> write(home, lab, type, correct, wrong));
    }

    /** Runs a test with a design that has a bug. */
    PlantedBug(Path home, String testName, Design design) {
        this(home, testName, lab -> design.writeTo(home));
    }

    private PlantedBug(Path home, String testName, Consumer<String> writeLab) {
        this.home = home;
        this.test = RunFixture.test(testName);
        writeLab.accept(test.lab());
        Layer layer = Layer.firstOf(test.lab());

        ImplementationChoice reference = ImplementationChoice.all("reference");
        classes = RunFixture.onReference(home, layer, test.layers());
        runner = new TestRunner(new Implementations(classes));
        reporter = RunFixture.reporter(home, RunFixture.workers(runner::execute));
        planned = new PlannedTest(test, reference.with(layer, "mine"), classes, Optional.empty());
        outcome = (RunOutcome.FailedInRun) runner.execute(RunFixture.runsOf(test, classes, 1));
    }

    /** Writes the finished {@code lab}, with that replacement, into the student's repository {@code home}. */
    static void write(Path home, String lab, String type, String correct, String wrong) {
        Skeleton written = Skeleton.without(step -> false, PatchFixture.home(), lab);
        written.files().forEach((name, text) -> {
            boolean hasBug = name.endsWith("/" + type + ".java");
            if (hasBug) {
                assertThat(text).containsPattern(correct);
            }
            FileAccess.write(
                    home.resolve(written.module()).resolve(name), hasBug ? text.replaceFirst(correct, wrong) : text);
        });
    }

    /** Writes the page, and sets {@link #failure} and {@link #timeline}. */
    PlantedBug analyse(ReportBudget budget) {
        failure = reporter.analyse(planned, outcome, budget);
        Matcher data =
                Pattern.compile("id=\"timeline\">([^<]*)<").matcher(FileAccess.read(home.resolve(failure.picture())));
        assertThat(data.find()).isTrue();
        timeline = Json.parse(data.group(1), JsonNode.class);
        return this;
    }

    /** Sets {@link #failure} as {@code --brief} does. */
    PlantedBug analyseBriefly() {
        failure = reporter.describeBriefly(planned, reporter.findMistake(planned, outcome));
        return this;
    }

    /** The search for the first wrong action, with the code in another process. */
    RunOutcome analyseInIsolation() {
        try (Workers isolated = new IsolatedWorkers(Sandbox.create(Sandbox.Mode.AUTO), WorkerPool.FAST_START_OPTIONS)) {
            return isolated.execute(new RunRequest.AnalyzedRun(
                    test.method(), classes, outcome.run().input()));
        }
    }

    /** The listed events and the message, in one line. */
    String story() {
        return String.join(" ", failure.shownStory()) + " " + outcome.message();
    }

    /** What the report names, but the page does not mark. */
    List<String> gaps() {
        return WrittenPage.parse(FileAccess.read(home.resolve(failure.picture())))
                .gaps(failure);
    }

    /** The address of the page. */
    URI page() {
        return home.resolve(failure.picture()).toUri();
    }

    List<JsonNode> markedEvents() {
        return timeline.path("keyEvents")
                .valueStream()
                .map(index -> timeline.path("events").get(index.asInt()))
                .toList();
    }

    /** The event at which the page opens. */
    JsonNode focus() {
        return timeline.path("events").get(timeline.path("focus").asInt());
    }

    /** The events whose code the page shows when it opens. */
    List<JsonNode> eventsInPanel() {
        Stream<JsonNode> others = timeline.at("/story/alsoShown")
                .valueStream()
                .map(index -> timeline.path("events").get(index.asInt()));
        return Stream.concat(Stream.of(focus()), others).toList();
    }

    /** The line of code to which the page scrolls when it opens. */
    String mainLine() {
        JsonNode main = focus().findParent("mainLine");
        return timeline.at("/listing/methods/" + main.path("method") + "/source/" + main.path("mainLine"))
                .asString();
    }

    /** The unfolded calls of these events, by the names of their methods. */
    ListMultimap<String, JsonNode> openCalls(List<JsonNode> events) {
        ListMultimap<String, JsonNode> open = ArrayListMultimap.create();
        events.stream()
                .flatMap(event -> event.at("/code/calls").valueStream())
                .filter(call -> call.path("fold").asString().equals("OPEN"))
                .forEach(call -> open.put(
                        timeline.at("/listing/methods/" + call.path("method") + "/name")
                                .asString(),
                        call));
        return open;
    }

    /** The methods that are unfolded in the event at which the page opens. */
    Set<String> openMethods() {
        return openCalls(List.of(focus())).keySet();
    }

    /** What {@code replay --event} prints about the code. */
    String replay(long event) {
        Path trace = home.resolve("replay.trace.txt");
        runner.execute(new RunRequest.TracedRun(
                test.method(),
                classes,
                outcome.run().input(),
                trace.toString(),
                0,
                CodeRequest.of(ShownSource.STUDENT, event, Purpose.PRACTICE)));
        return String.join("\n", new CodeText(CodeSummary.readBeside(trace).orElseThrow()).linesOf(event));
    }

    String report() {
        Tally tally = new Tally(planned);
        tally.add(0, outcome);
        GradeReport report = new GradeReportBuilder(1, Set.of(), (any, failed) -> failure, new LayerCompiler(home))
                .build(List.of(tally), List.of());
        StringWriter printed = new StringWriter();
        new TextReport(new PrintWriter(printed), home, TextReport.Extent.DETAILS).print(report, 1);
        return printed.toString();
    }

    /** The report, with one blank in place of each line break or gap. */
    String reportInOneLine() {
        return report().replaceAll("\\s+", " ");
    }
}
