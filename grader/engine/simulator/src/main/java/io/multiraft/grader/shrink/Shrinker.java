// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.shrink;

import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Shrinks a schedule that makes a test fail: first removes faults (delta debugging, A. Zeller and R. Hildebrandt,
 * 2002), then simplifies the values, the environment and the remaining faults. Removing a fault also changes the order of later
 * messages, so that the failure may disappear although the fault was not necessary. Therefore most candidates are tried
 * with several seeds. The number of runs and events is limited, but not the time: the result depends only on the
 * schedule and on the code under test.
 */
public final class Shrinker {

    /**
     * The result of a run.
     *
     * @param sameFailure whether the run violated the same property as the original schedule
     * @param atMicros virtual time of the failure
     * @param events number of events in the run
     */
    public record Result(boolean sameFailure, long atMicros, long events) {}

    /** Limits for all runs together. */
    public record Limits(int runs, long events) {
        /** With these limits, shrinking takes a few seconds. */
        public static final Limits DEFAULT = new Limits(700, 1_200_000);
    }

    /** A candidate with fewer faults or another network is tried with this many additional seeds. */
    private static final int ADDITIONAL_SEEDS = 7;

    /** The same for a candidate with a faster disk or fewer nodes. */
    private static final int FEW_ADDITIONAL_SEEDS = 2;

    /** Parameters of the labs' workloads that make values large or odd. For each of them, 0 is legal and plain. */
    private static final List<String> UNUSUAL_VALUES = List.of(
            "firstTerm",
            "firstCommands",
            "binary",
            "skippedSequences",
            "valueBytes",
            "addresses",
            "gidBase",
            "idleMicros",
            Schedule.LASTING_FAULTS);

    private static final long SECOND = 1_000_000;

    private final Function<Schedule, Result> runner;
    private final Limits limits;
    private Schedule smallest;
    private long failedAtMicros;
    private int runs;
    private long events;

    private Shrinker(Schedule failing, long failedAtMicros, Function<Schedule, Result> runner, Limits limits) {
        this.runner = runner;
        this.limits = limits;
        this.smallest = failing;
        this.failedAtMicros = failedAtMicros;
    }

    /**
     * Returns the smallest schedule found that causes the same failure, which may be {@code failing} itself.
     *
     * @param runner runs the test once with a candidate, that is, a schedule that may be simpler than the original one
     */
    public static Schedule shrink(
            Schedule failing, long failedAtMicros, Function<Schedule, Result> runner, Limits limits) {
        Shrinker shrinker = new Shrinker(failing, failedAtMicros, runner, limits);
        shrinker.dropLateFaults();

        shrinker.dropFaults();
        shrinker.simplifyValues();
        shrinker.simplifyEnvironment();
        shrinker.simplifyFaults();
        shrinker.dropFaults();
        return shrinker.smallest;
    }

    // ---- candidates -----------------------------------------------------------------------------------------------

    /**
     * Makes {@code candidate} the smallest schedule if it causes the same failure, with its own seed or one of
     * {@code additionalSeeds} others. Returns whether the failure occurred.
     */
    private boolean tryCandidate(Schedule candidate, int additionalSeeds) {
        for (int i = 0; i <= additionalSeeds; i++) {
            if (runs >= limits.runs() || events >= limits.events()) {
                return false;
            }
            Schedule reseeded = i == 0 ? candidate : candidate.withSeed(SimRandom.mix(smallest.seed(), i) >>> 16);
            Result result = runner.apply(reseeded);
            runs++;
            events += result.events();
            if (result.sameFailure()) {
                smallest = reseeded;
                failedAtMicros = result.atMicros();
                return true;
            }
        }
        return false;
    }

    /** Removes the faults that began after the failure, and therefore cannot have caused it. */
    private void dropLateFaults() {
        List<Fault> earlierFaults = smallest.faults().stream()
                .filter(fault -> fault.atMicros() <= failedAtMicros)
                .toList();
        if (earlierFaults.size() < smallest.faults().size()) {
            tryCandidate(smallest.withFaults(earlierFaults), /* additionalSeeds= */ 0);
        }
    }

    private void dropFaults() {
        if (smallest.faults().isEmpty() || tryCandidate(smallest.withFaults(List.of()), ADDITIONAL_SEEDS)) {
            return;
        }
        int granularity = 2;
        while (smallest.faults().size() > 1) {
            int faultCount = smallest.faults().size();
            if (dropOneSubset(Math.min(granularity, faultCount))) {
                dropLateFaults();
                granularity = Math.max(2, granularity - 1);
            } else if (granularity >= faultCount) {
                return;
            } else {
                granularity = Math.min(faultCount, granularity * 2);
            }
        }
    }

    private boolean dropOneSubset(int subsets) {
        List<Fault> all = smallest.faults();
        for (int subset = 0; subset < subsets; subset++) {
            int from = subset * all.size() / subsets;
            int to = (subset + 1) * all.size() / subsets;
            List<Fault> remaining = new ArrayList<>(all.subList(0, from));
            remaining.addAll(all.subList(to, all.size()));
            if (!remaining.isEmpty() && tryCandidate(smallest.withFaults(remaining), ADDITIONAL_SEEDS)) {
                return true;
            }
        }
        return false;
    }

    // ---- simplification -------------------------------------------------------------------------------------------

    private void simplifyValues() {
        for (String name : UNUSUAL_VALUES) {
            if (smallest.workload(name, 0) != 0) {
                Map<String, Long> workload = new HashMap<>(smallest.workload());
                workload.put(name, 0L);
                tryCandidate(smallest.withWorkload(workload), FEW_ADDITIONAL_SEEDS);
            }
        }
    }

    private void simplifyEnvironment() {
        if (!smallest.network().equals(NetworkModel.RELIABLE)) {
            tryCandidate(withEnvironment(smallest.nodes(), NetworkModel.RELIABLE, smallest.disk()), ADDITIONAL_SEEDS);
        }
        if (!smallest.disk().equals(DiskModel.FAST)) {
            tryCandidate(withEnvironment(smallest.nodes(), smallest.network(), DiskModel.FAST), FEW_ADDITIONAL_SEEDS);
        }
        for (int nodes = 1; nodes < smallest.nodes(); nodes++) {
            Schedule candidate = withEnvironment(nodes, smallest.network(), smallest.disk());
            if (nodes != 2 && tryCandidate(candidate, FEW_ADDITIONAL_SEEDS)) {
                break;
            }
        }
        dropLateFaults();
    }

    private Schedule withEnvironment(int nodes, NetworkModel network, DiskModel disk) {
        return withEnvironment(nodes, smallest.faultsEndMicros(), network, disk);
    }

    private Schedule withEnvironment(int nodes, long faultsEnd, NetworkModel network, DiskModel disk) {
        return new Schedule(smallest.seed(), nodes, faultsEnd, network, disk, smallest.faults(), smallest.workload());
    }

    private void simplifyFaults() {
        for (int i = 0; i < smallest.faults().size(); i++) {
            for (int alternative = 0;
                    alternative < smallest.faults().get(i).simplerVariants().size();
                    alternative++) {
                List<Fault> faults = new ArrayList<>(smallest.faults());
                faults.set(i, faults.get(i).simplerVariants().get(alternative));
                if (!faults.equals(smallest.faults())) {
                    tryCandidate(smallest.withFaults(faults), /* additionalSeeds= */ 1);
                }
            }
        }
        shortenFaultPeriod();
    }

    /** Ends the period of faults at the next full second after the failure, unless it ends earlier. */
    private void shortenFaultPeriod() {
        long end = (failedAtMicros / SECOND + 1) * SECOND;
        if (end < smallest.faultsEndMicros()) {
            Schedule shorter = withEnvironment(smallest.nodes(), end, smallest.network(), smallest.disk());
            tryCandidate(shorter, /* additionalSeeds= */ 0);
        }
    }
}
