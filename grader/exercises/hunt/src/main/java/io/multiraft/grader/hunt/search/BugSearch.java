// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.multiraft.grader.campaign.FutureResults;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.hunt.Baseline;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.search.SourceFile.Edit;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.JavaCommand;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.launcher.RunningTime;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.run.GradingProgress;
import io.multiraft.grader.run.QuickRuns;
import io.multiraft.grader.run.Sandbox;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Tries the {@link Candidates} in a student's code until a {@link BugTrial} finds a good bug. */
public final class BugSearch implements AutoCloseable {
    /** The number of further changes to try after a bookkeeping bug was found, to find one that harms the protocol. */
    private static final int TRIALS_FOR_BETTER_BUG = 15;

    private final PlantedBug.Request request;
    private final SortedMap<String, byte[]> code;
    private final QuickRuns runs;

    private final BugTrial.Context context;
    private final long startNanos;
    private final ExecutorService compiler = Executors.newSingleThreadExecutor();
    private final Map<Edit, Future<Optional<CompiledLayers>>> compilations = new HashMap<>();

    /** Prepares the search in the repository {@code submission}, with the tests and the skeleton of {@code home}. */
    public BugSearch(Path home, Path submission, PlantedBug.Request request) {
        this.request = request;
        LabStep step = LabStep.named(request.step());
        TestCatalogue catalogue = new TestCatalogue(home);
        Optional<Sandbox> isolation = Optional.ofNullable(request.sandbox()).map(Sandbox::create);
        code = HuntFolder.codeIn(submission);
        Baseline baseline = request.baseline();
        if (baseline == null) {
            baseline = Baseline.measure(home, step, submission.toString(), code, isolation, GradingProgress.NONE);
        }
        StepCode stepCode = new StepCode(step, code, Skeleton.allFiles(home));
        runs = new QuickRuns(
                home, submission, catalogue.select(List.of(step.name())).get(0), isolation);
        startNanos = RunningTime.clock().nanos();
        context = new BugTrial.Context(step, stepCode, baseline, baseline.among(catalogue.all()), runs, this::isOver);
    }

    /** Searches for {@code ./lab class hunt}. The arguments name the submission, the request's file and the bug's file. */
    public static void main(String[] args) {
        JavaCommand.endWithParent();
        PlantedBug.Request request = Json.read(Path.of(args[1]), PlantedBug.Request.class);
        try (BugSearch search = new BugSearch(LabHome.path(), Path.of(args[0]).toAbsolutePath(), request)) {
            search.notes().forEach(System.err::println);
            search.find().ifPresent(bug -> Json.write(Path.of(args[2]), bug));
        }
        System.exit(ExitCode.OK);
    }

    /** The bug for the request; empty if there is no good one, or if the time {@link #isOver}. */
    public Optional<PlantedBug> find() {
        List<TestCase> tests = context.testsOfStep();
        if (tests.isEmpty()) {
            return Optional.empty();
        }
        if (request.planted() != null) {
            return check(request.planted(), tests);
        }
        Candidates candidates = new Candidates(
                context.code(),
                request,
                BugTrial.Effort.QUICK.includes(tests.get(0).kind()));
        Optional<PlantedBug> ofBookkeeping = Optional.empty();
        int trialsLeft = Integer.MAX_VALUE;
        while (trialsLeft > 0 && !candidates.isEmpty() && !isOver()) {
            trialsLeft--;
            Optional<PlantedBug> bug = tryNext(candidates);
            if (bug.isPresent() && harmsProtocol(bug.get())) {
                return bug;
            } else if (bug.isPresent() && ofBookkeeping.isEmpty()) {
                ofBookkeeping = bug;
                trialsLeft = TRIALS_FOR_BETTER_BUG;
            }
        }
        return ofBookkeeping;
    }

    /** The {@code bug} with today's baseline; empty if none of the {@code tests} that the original passes shows it. */
    private Optional<PlantedBug> check(PlantedBug bug, List<TestCase> tests) {
        return compile(bug.file(), Base64.getDecoder().decode(bug.content()))
                .filter(layers -> tests.stream()
                        .anyMatch(
                                test -> runs.failure(test, test.runs(), layers).isPresent()))
                .map(layers -> bug.with(context.baseline()));
    }

    /** A bug that changes no message, write or result in its story counts as one of bookkeeping, too. */
    private static boolean harmsProtocol(PlantedBug bug) {
        return bug.divergence().showsInTrace() && bug.brokenRules().stream().noneMatch(Rule::isBookkeeping);
    }

    /** A note for each file that the search leaves out. */
    public List<Text> notes() {
        return context.code().unparsedFiles().stream()
                .map(file -> Text.of("hunt.not-parsed", file))
                .toList();
    }

    /** Whether the time of the request is used up. */
    public boolean isOver() {
        return Duration.ofNanos(RunningTime.clock().nanos() - startNanos).toMinutes() >= request.minutes();
    }

    private Optional<PlantedBug> tryNext(Candidates candidates) {
        Candidates.Candidate candidate = candidates.next();
        Edit change = candidate.change();
        Future<Optional<CompiledLayers>> compilation = startCompiling(change);
        if (!candidates.isEmpty()) {
            // compiling takes as long as a trial, which leaves a processor idle most of the time
            var _ = startCompiling(candidates.peek().change());
        }
        Optional<CompiledLayers> layers = FutureResults.await(compilation);
        if (layers.isEmpty()) {
            candidates.discard(change);
            return Optional.empty();
        }
        runs.beginVersion();
        BugTrial trial = new BugTrial(context, change, layers.get());
        Optional<PlantedBug> bug = trial.run(candidate.effort());
        if (trial.hasFailure()) {
            candidates.discard(change);
        }
        return bug;
    }

    private Future<Optional<CompiledLayers>> startCompiling(Edit change) {
        return compilations.computeIfAbsent(
                change, any -> compiler.submit(() -> compile(change.file().path(), change.content())));
    }

    private Optional<CompiledLayers> compile(String file, byte[] content) {
        String lab = StepCode.labOf(file);
        try (TemporaryFolder copy = new TemporaryFolder("lab-hunt")) {
            FileAccess.writeAll(copy.path(), Maps.filterKeys(code, path -> path.startsWith(lab)));
            FileAccess.write(copy.path().resolve(file), content);
            return runs.compile(SourceTree.ofStudent(copy.path(), Layer.firstOf(lab)));
        }
    }

    @Override
    public void close() {
        compiler.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(compiler); // it writes into a folder that is deleted next
        runs.close();
    }
}
