// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.sim.Simulation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One execution of a model-based test, with a list of steps. The list remains valid if any steps are removed. So when a
 * test fails, the grader can repeat it with fewer steps, each time with a new object. A step uses a {@link Pick} to
 * choose among what exists when it is executed, and does nothing if nothing is possible.
 *
 * @param <S> the type of a step
 */
public abstract class ModelBasedTest<S> {
    private final List<String> transcript = new ArrayList<>();

    /**
     * Executes the steps, and compares the code under test with its specification.
     *
     * @throws io.multiraft.grader.check.Violation if they differ
     */
    public abstract void execute(List<S> steps);

    /** What has happened so far: a sentence for each step that had an effect. */
    public final List<String> transcript() {
        return transcript;
    }

    /** Adds a sentence to the transcript and to the trace. */
    protected final void record(String sentence) {
        transcript.add(sentence);
        trace(sentence);
    }

    private void trace(String sentence) {
        simulation().ifPresent(simulation -> simulation.recordTestStep(sentence));
    }

    /** Adds a sentence to the transcript, and returns a function that replaces it when more details are known. */
    protected final Consumer<String> recordPreliminary(String sentence) {
        int position = transcript.size();
        record(sentence);
        return exact -> transcript.set(position, transcript.get(position).replace(sentence, exact));
    }

    /**
     * Runs {@code wait} and records that {@code millis} ms pass. If a violation ends the wait early, the transcript
     * only says that time passes.
     */
    protected final void recordWait(long millis, Runnable wait) {
        Consumer<String> sentence = recordPreliminary("Time passes.");
        wait.run();
        sentence.accept(millis + " ms pass.");
    }

    /** Adds a sentence about the result of the step that was recorded last. */
    protected final void recordResult(String sentence) {
        int last = transcript.size() - 1;
        transcript.set(last, transcript.get(last) + " " + sentence);
        trace(sentence);
    }

    /**
     * Removes the last {@code count} sentences if they also occur earlier in the transcript. Returns whether it did.
     */
    protected final boolean removeRepetition(int count) {
        int start = transcript.size() - count;
        List<String> last = transcript.subList(start, transcript.size());
        boolean isRepetition = Collections.indexOfSubList(transcript, last) < start;
        if (isRepetition) {
            last.clear();
        }
        return isRepetition;
    }

    /** The simulation in which the test takes place; empty if the code under test is called directly. */
    public abstract Optional<Simulation> simulation();
}
