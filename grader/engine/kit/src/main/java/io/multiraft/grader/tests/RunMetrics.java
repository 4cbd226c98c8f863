// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import io.multiraft.grader.check.Costs;
import io.multiraft.grader.sim.EventTimes;
import io.multiraft.grader.sim.RunRecorder;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.grader.spec.ShrinkPath;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Statistics over all runs of a {@link GradingSession}: how long they took, and how often they reached the situations
 * to be tested.
 */
public final class RunMetrics {
    private final List<Simulation> simulations = new ArrayList<>();
    private final Map<String, Long> coverage = new LinkedHashMap<>();
    private final Costs costs = new Costs();
    private long runs;
    private long events;
    private long virtualMicros;
    private long traceHash;
    private long readBytesOfRun;
    private long mostReadBytes;
    private Schedule schedule;
    private ShrinkPath shrinkPath;
    private ShrinkPath givenPath;
    private List<Text> transcript = List.of();
    private Simulation lastSimulation;
    private long stepsWithoutSimulation;

    /** Null if the run is not recorded, and while a model-based test searches for the input to report. */
    private RunRecorder recorder;

    /** What the report says about the latest direct call; null if a simulation has begun since then. */
    private Supplier<Text> lastCall;

    private String test = "";

    /** The name of the test of the current run. */
    String test() {
        return test;
    }

    /** Starts a new run of the test with this name. */
    void beginRun(String name) {
        test = name;
        runs++;
        readBytesOfRun = 0;
        lastCall = null;
        schedule = null;
        shrinkPath = null;
        transcript = List.of();
        lastSimulation = null;
    }

    /** Adds a simulation to the current run. The events of an earlier one explain no failure of this one. */
    void addSimulation(Simulation simulation) {
        simulations.add(simulation);
        transcript = List.of();
        lastCall = null;
        lastSimulation = simulation;
    }

    /** Records a line that the code under test has printed. It becomes part of the latest simulation's trace. */
    public void recordPrinted(String line) {
        if (lastSimulation != null) {
            lastSimulation.recordPrinted(line);
        }
    }

    /** Like {@link #recordPrinted}, also without a simulation. Returns whether the line was recorded. */
    public boolean printed(String line) {
        if (recorder != null && lastSimulation != null) {
            recordPrinted(line);
        } else if (recorder != null) {
            recorder.record(new TraceRecord(0, 0, "-", "prints", line));
        }
        return recorder != null;
    }

    void setRecorder(RunRecorder newRecorder) {
        recorder = newRecorder;
    }

    Optional<RunRecorder> recorder() {
        return Optional.ofNullable(recorder);
    }

    /** Sets the sentence that follows the transcript; it may be empty. */
    void setLastCall(Supplier<Text> sentence) {
        lastCall = sentence;
    }

    /** Sets the fault schedule of the current run. */
    void setSchedule(Schedule newSchedule) {
        schedule = newSchedule;
    }

    void setShrinkPath(ShrinkPath path) {
        shrinkPath = path;
    }

    /** How the failing input of the last run was shrunk; empty if it had none. */
    public Optional<ShrinkPath> shrinkPath() {
        return Optional.ofNullable(shrinkPath);
    }

    void setGivenPath(ShrinkPath path) {
        givenPath = path;
    }

    /** The only input that model-based tests execute; empty if they execute all. */
    Optional<ShrinkPath> givenPath() {
        return Optional.ofNullable(givenPath);
    }

    /** Sets the description of the current run. The list may still grow while the run continues. */
    void setTranscript(List<Text> newTranscript) {
        transcript = newTranscript;
    }

    /** Adds {@code times} to the coverage counter {@code name}. */
    void addCoverage(String name, long times) {
        coverage.merge(name, times, Long::sum);
    }

    /** Ends the current run, passed or failed. */
    void endRun() {
        simulations.forEach(this::addFinished);
        simulations.clear();
    }

    /** Counts a simulation that has ended, without keeping it. */
    void addFinished(Simulation simulation) {
        events += simulation.eventCount();
        virtualMicros += simulation.nowMicros();
        traceHash = SimRandom.mix(traceHash, simulation.traceHash());
        readBytesOfRun += simulation.readBytes();
        mostReadBytes = Math.max(mostReadBytes, readBytesOfRun);
    }

    /** The most bytes of stored data and messages that the nodes have got in one run. */
    public long mostReadBytes() {
        return mostReadBytes;
    }

    /** Number of runs. */
    public long runs() {
        return runs;
    }

    /** Number of simulated events in all runs. */
    public long events() {
        return events;
    }

    /** Virtual time of all runs. */
    public long virtualMicros() {
        return virtualMicros;
    }

    /** Hash over the traces of all runs, in order. */
    public long traceHash() {
        return traceHash;
    }

    /** Coverage counters, summed over all runs. */
    public Map<String, Long> coverage() {
        return coverage;
    }

    /** How close the runs came to the limits of the handout. */
    public Costs costs() {
        return costs;
    }

    /** The fault schedule of the last run; empty if it had none. */
    public Optional<Schedule> schedule() {
        return Optional.ofNullable(schedule);
    }

    /**
     * What has happened in the last run, with one sentence for each event; empty if the test does not describe its
     * runs.
     */
    public List<Text> sentences() {
        Text call = lastCall == null ? Text.EMPTY : lastCall.get();
        return call.isEmpty()
                ? transcript
                : Stream.concat(transcript.stream(), Stream.of(call)).toList();
    }

    /** The words of {@link #sentences}. */
    public List<String> transcript() {
        return sentences().stream().map(Text::toString).toList();
    }

    /** When the events of the latest simulation in the last run have happened. */
    public EventTimes lastEventTimes() {
        return lastSimulation == null ? new EventTimes() : lastSimulation.eventTimes();
    }

    /** Virtual time of the latest simulation in the last run; 0 if there is none. */
    public long lastSimulationMicros() {
        return lastSimulation == null ? 0 : lastSimulation.nowMicros();
    }

    /** Records that a test without a simulation has finished one of its steps. */
    void addStep() {
        stepsWithoutSimulation++;
    }

    /** Number of calls of {@link #addStep}. */
    public long stepsWithoutSimulation() {
        return stepsWithoutSimulation;
    }

    /** Number of events so far in the latest simulation of the last run; 0 if there is none. */
    public long lastSimulationEvents() {
        return lastSimulation == null ? 0 : lastSimulation.eventCount();
    }
}
