// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.spec.ShrinkPath;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * One run of a graded test. Using the code under test and the run's seed, it builds the test's fixture: a cluster, or a
 * single node with scripted peers. Each lab has a subclass, with a constructor that takes a {@link Context}.
 */
public abstract class Trial {

    /**
     * The settings of a run.
     *
     * @param step the step to which the test belongs, for example {@code 1A}
     * @param metrics the statistics to which the run is added
     * @param recorder the recorder of the run; null if it is not recorded
     * @param givenSchedule the fault schedule to follow; if empty, the seed determines a random one
     */
    public record Context(
            Implementations implementations,
            String step,
            long seed,
            RunMetrics metrics,
            RunRecorder recorder,
            Optional<Schedule> givenSchedule) {}

    private final Context context;
    private int executedInputs;

    /** A run that has not started yet. */
    protected Trial(Context context) {
        this.context = context;
        context.metrics().setRecorder(context.recorder());
    }

    /** The seed of this run. */
    public final long seed() {
        return context.seed();
    }

    /** The code under test. */
    protected final Implementations implementations() {
        return context.implementations();
    }

    /** The step that the test belongs to. */
    protected final String step() {
        return context.step();
    }

    /**
     * Follows a random fault schedule, or the one that was given for this run.
     *
     * @param scheduleFor returns the random schedule for a seed
     * @param newRun creates the {@link ScheduledRun} that injects the faults of a schedule
     */
    protected final void followSchedule(LongFunction<Schedule> scheduleFor, Function<Schedule, ScheduledRun> newRun) {
        Schedule schedule = context.givenSchedule().orElseGet(() -> scheduleFor.apply(seed()));
        context.metrics().setSchedule(schedule);
        ScheduledRun run = newRun.apply(schedule);
        addSimulation(run.simulation());
        try {
            run.execute();
        } finally {
            run.coverage().forEach((name, times) -> context.metrics().addCoverage(name, times));
        }
    }

    /**
     * Executes the random input of a model-based test. If the test fails, the report shows a shorter input that also
     * fails.
     */
    protected final void execute(RandomSteps<?> input) {
        context.metrics().setRecorder(null);
        int position = executedInputs++;
        Optional<ShrinkPath> given = context.metrics().givenPath();
        if (given.isEmpty()) {
            try {
                input.inTest(context.metrics().test()).execute(this::register, isTraced());
                context.metrics().setTranscript(List.of()); // these events have passed
            } finally {
                input.path().ifPresent(path -> context.metrics().setShrinkPath(path.at(position)));
            }
        } else if (given.get().position() == position) {
            input.repeat(given.get(), this::register);
        }
    }

    private void register(ModelBasedTest<?> test) {
        context.metrics().setRecorder(context.recorder());
        context.metrics().setLastCall(null);
        test.simulation().ifPresent(this::addSimulation);
        if (context.recorder() instanceof RunAnalyzer.Recorder recorder) {
            test.newAnalyzer().ifPresent(recorder::analyzeWith);
        }
        context.metrics().setTranscript(test.sentences());
    }

    /** Executes many fixed inputs in their order. Only the first one that fails is recorded and reported. */
    final void executeAll(List<RandomSteps<?>> inputs) {
        executeShare(inputs, 1);
    }

    /**
     * Executes a share of {@code inputs}, so that any {@code runs} consecutive runs execute them all. If one fails, the
     * report shows the first of all inputs that fails, so the shortest ones should come first.
     */
    final void executeShare(List<RandomSteps<?>> inputs, int runs) {
        if (context.metrics().givenPath().isPresent()) {
            inputs.forEach(this::execute); // skips all but the given one
            return;
        }
        search(onRun -> {
            for (int position : Cases.positionsOfRun(inputs.size(), runs, seed())) {
                reportProgress();
                if (inputs.get(position).fails(onRun)) {
                    int first = firstFailingPosition(inputs, position, onRun);
                    executedInputs += first;
                    return Optional.of(inputs.get(first));
                }
            }
            executedInputs += inputs.size();
            return Optional.empty();
        });
    }

    private int firstFailingPosition(List<RandomSteps<?>> inputs, int failedPosition, Consumer<Simulation> onRun) {
        for (int earlier = 0; earlier < failedPosition; earlier++) {
            reportProgress();
            if (inputs.get(earlier).fails(onRun)) {
                return earlier;
            }
        }
        return failedPosition;
    }

    /**
     * Runs a search through many inputs. Reports the failing input that it finds, or else returns the number of runs.
     *
     * @param search passes each of its finished simulations to its argument
     */
    final long search(Function<Consumer<Simulation>, Optional<RandomSteps<?>>> search) {
        RunMetrics metrics = context.metrics();
        long before = metrics.stepsWithoutSimulation();
        metrics.setRecorder(null);
        Optional<RandomSteps<?>> failing = search.apply(simulation -> {
            metrics.addFinished(simulation);
            reportProgress();
        });
        if (failing.isPresent()) {
            execute(failing.get());
            throw new Violation(Property.DETERMINISM, Text.of("spec.search-not-repeatable"));
        }
        return metrics.stepsWithoutSimulation() - before;
    }

    /** Adds a warning to the report, although the test passes. */
    final void warn(Warning warning) {
        context.metrics().addCoverage(warning.counter(), 1);
    }

    /** Reports {@code warning} if one of {@code inputs} fails. The test passes in any case. */
    final void warnIfAnyFails(Warning warning, List<RandomSteps<?>> inputs) {
        if (inputs.stream().anyMatch(input -> input.fails(context.metrics()::addFinished))) {
            warn(warning);
        }
    }

    /** Lets the report say how many runs a complete search has had, and within which bounds. */
    final void reportSearch(long runs, long maxDisturbances, long maxTurns) {
        context.metrics().addCoverage("searchedRuns", runs);
        context.metrics().coverage().put("searchedDisturbances", maxDisturbances);
        context.metrics().coverage().put("searchedTurns", maxTurns);
    }

    /** Makes the calls of a test that has no simulation. */
    protected final DirectCalls directCalls() {
        return new DirectCalls(context.metrics());
    }

    /** Tells the grader that the code under test does not hang, in a long test without a simulation. */
    public final void reportProgress() {
        context.metrics().addStep();
    }

    /** Whether the trace of the run is recorded. */
    protected final boolean isTraced() {
        return context.recorder() != null;
    }

    /** Whether servers must keep their state across crashes. Labs 1 to 3 require this in step C and later. */
    protected final boolean isPersistenceRequired() {
        return step().charAt(1) >= 'C';
    }

    /** Creates a simulation for this run, with fast disks and the seed of the run. */
    protected final Simulation newSimulation(NetworkModel network) {
        Simulation simulation = new Simulation(seed(), network, DiskModel.FAST);
        addSimulation(simulation);
        return simulation;
    }

    /** Adds a simulation to the run. Must be called before anything happens in it. */
    protected final void addSimulation(Simulation simulation) {
        context.metrics().addSimulation(simulation);
        if (context.recorder() != null) {
            simulation.recordTo(context.recorder(), new ProtocolText());
        }
        if (context.recorder() instanceof RunAnalyzer.Recorder recorder) {
            newAnalyzer(simulation).ifPresent(recorder::analyzeWith);
        }
    }

    /** Explains a failure of a recorded simulation; empty if the lab has no analyzer. */
    Optional<RunAnalyzer> newAnalyzer(Simulation simulation) {
        return Optional.empty();
    }
}
