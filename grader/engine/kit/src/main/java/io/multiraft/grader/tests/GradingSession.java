// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.spec.ShrinkPath;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The code under test and the seeds for all graded tests that run on one thread. The grader's worker process creates
 * the session. In an IDE, the session is created from system properties: {@code lab.impl} ({@code mine}, the default;
 * {@code reference}; or a folder), {@code lab.seed} (the base seed, from which the seeds of all runs are derived) and
 * {@code lab.run} (the seed of a single run).
 */
public final class GradingSession {
    private static final ThreadLocal<GradingSession> CURRENT = new ThreadLocal<>();

    private final Implementations implementations;
    private final long baseSeed;
    private final RunMetrics metrics = new RunMetrics();
    private Optional<List<Long>> givenSeeds = Optional.empty();
    private long currentSeed;
    private Schedule givenSchedule;
    private RunRecorder recorder;
    private boolean isInIde;

    /** A session for the code under test. */
    public GradingSession(Implementations implementations, long baseSeed) {
        this.implementations = implementations;
        this.baseSeed = baseSeed;
    }

    /** The session of the calling thread. */
    public static GradingSession current() {
        GradingSession session = CURRENT.get();
        if (session == null) {
            session = new GradingSession(
                    Implementations.fromSystemProperties(Course.of(Implementations.home())::withGivenLabs),
                    Long.getLong("lab.seed", 1L));
            session.isInIde = true;
            Long run = Long.getLong("lab.run");
            if (run != null) {
                session.limitToSeed(run);
            }
            CURRENT.set(session);
        }
        return session;
    }

    /**
     * The seed of run {@code runNumber} of {@code test} if the seed of the whole grading is {@code baseSeed}. It has
     * only 48 bits, so that it is short enough to type.
     */
    public static long seedOf(long baseSeed, String test, long runNumber) {
        long ofTest = SimRandom.mix(baseSeed, test);
        return Dimensions.seedOfRun(
                SimRandom.mix(ofTest, 0) >>> 16, runNumber, SimRandom.mix(ofTest, runNumber) >>> 16);
    }

    /** Executes {@code tests} with this session. Afterwards, the thread no longer keeps the last run in memory. */
    public void execute(Runnable tests) {
        CURRENT.set(this);
        try {
            metrics.costs().collect(tests);
        } finally {
            CURRENT.remove();
        }
    }

    /** Limits each test to one run for each of these seeds. */
    public GradingSession limitToSeeds(List<Long> runSeeds) {
        givenSeeds = Optional.of(runSeeds);
        return this;
    }

    /** Limits each test to a single run with this seed. */
    public GradingSession limitToSeed(long seed) {
        return limitToSeeds(List.of(seed));
    }

    /** Limits each test to a single run that follows this schedule. */
    public GradingSession limitToSchedule(Schedule schedule) {
        givenSchedule = schedule;
        return limitToSeed(schedule.seed());
    }

    /** Limits each test to the shrunk input that a run with this seed has reported, possibly for other code. */
    public GradingSession limitToInput(long seed, ShrinkPath path) {
        metrics.setGivenPath(path);
        return limitToSeed(seed);
    }

    /** Records each run with {@code newRecorder}. */
    public GradingSession recordTo(RunRecorder newRecorder) {
        recorder = newRecorder;
        return this;
    }

    long firstSeed(String test) {
        return givenSeeds.map(seeds -> seeds.get(0)).orElseGet(() -> seedOf(baseSeed, test, 0));
    }

    List<Long> seeds(Graded graded, String test) {
        return givenSeeds.orElseGet(() -> LongStream.range(0, graded.runs())
                .mapToObj(runNumber -> seedOf(baseSeed, test, runNumber))
                .toList());
    }

    void setCurrentSeed(long seed) {
        currentSeed = seed;
    }

    /** The seed of the current run, or of the last one if none is in progress. */
    public long currentSeed() {
        return currentSeed;
    }

    /** Metrics over all runs of this session. */
    public RunMetrics metrics() {
        return metrics;
    }

    boolean isInIde() {
        return isInIde;
    }

    Trial.Context contextOf(String step, long seed) {
        return new Trial.Context(implementations, step, seed, metrics, recorder, Optional.ofNullable(givenSchedule));
    }
}
