// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.common.collect.Lists;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One execution of a model-based test, with a list of steps. The list remains valid if any steps are removed. So when a
 * test fails, the grader can repeat it with fewer steps, each time with a new object. A step uses a {@link Pick} to
 * choose among what exists when it is executed, and does nothing if nothing is possible.
 *
 * @param <S> the type of a step
 */
public abstract class ModelBasedTest<S> {
    private final List<Text> transcript = new ArrayList<>();

    /** The sentences of the transcript whose repetition was removed last. */
    private List<Text> lastRepetition = List.of();

    private final List<String> parts = new ArrayList<>();
    private Set<String> skippedParts = Set.of();
    private BiConsumer<Object, Object> inputListener = (input, state) -> {};

    /**
     * Executes the steps, and compares the code under test with its specification.
     *
     * @throws io.multiraft.grader.check.Violation if they differ
     */
    public abstract void execute(List<S> steps);

    /**
     * Runs a fixed part of the test, unless a failure is being shrunk and does not need it. Correct code must pass all
     * later checks without this part.
     */
    public final void optionally(String name, Runnable part) {
        String id = name + "#"
                + parts.stream()
                        .filter(earlier -> earlier.startsWith(name + "#"))
                        .count();
        parts.add(id);
        if (!skippedParts.contains(id)) {
            part.run();
        }
    }

    /**
     * Says that the code under test is about to get {@code input}, which is no message, and what the model knows of its
     * {@code state}. The project's own tests count which inputs meet which states.
     */
    protected final void announce(Object input, Object state) {
        inputListener.accept(input, state);
    }

    public final void setInputListener(BiConsumer<Object, Object> listener) {
        inputListener = listener;
    }

    final void skip(Set<String> ids) {
        skippedParts = ids;
    }

    final List<String> executedParts() {
        return parts.stream().filter(id -> !skippedParts.contains(id)).toList();
    }

    /** Explains a failure with the help of this test's model; empty to use the analyzer of the lab. */
    public Optional<RunAnalyzer> newAnalyzer() {
        return Optional.empty();
    }

    /** How the {@link #sentences} become a story if the test fails. */
    protected Folding folding() {
        return Folding.WITHOUT_ROUTINE;
    }

    /** What has happened so far: a sentence for each step that had an effect. The list may be changed. */
    public final List<Text> sentences() {
        return transcript;
    }

    /** The words of {@link #sentences}. */
    public final List<String> transcript() {
        return Lists.transform(transcript, Text::toString);
    }

    /** Adds a sentence to the transcript and to the trace. */
    public final void record(Text sentence) {
        transcript.add(sentence);
        trace(sentence);
        simulation().ifPresent(simulation -> simulation.recordSentence(sentence));
    }

    /** Like {@link #record(Text)}, with words that are not in the catalogue. */
    protected final void record(String sentence) {
        record(Text.verbatim(sentence));
    }

    private void trace(Text sentence) {
        simulation().ifPresent(simulation -> simulation.recordTestStep(sentence));
    }

    /** Adds a sentence to the transcript, and returns a function that replaces it when more details are known. */
    public final Consumer<Text> recordPreliminary(Text sentence) {
        int position = transcript.size();
        record(sentence);
        return exact -> {
            if (position < transcript.size()) { // a repetition may have been removed since
                replace(position, transcript.get(position).replace(sentence, exact));
            }
        };
    }

    private void replace(int position, Text exact) {
        Text earlier = transcript.set(position, exact);
        simulation().ifPresent(simulation -> simulation.replaceSentence(earlier, exact));
    }

    /** Like {@link #recordPreliminary(Text)}, with words that are not in the catalogue. */
    protected final Consumer<String> recordPreliminary(String sentence) {
        Consumer<Text> correction = recordPreliminary(Text.verbatim(sentence));
        return exact -> correction.accept(Text.verbatim(exact));
    }

    /**
     * Runs {@code wait} and records that {@code millis} ms pass. If a violation ends the wait early, the transcript
     * only says that time passes.
     */
    protected final void recordWait(long millis, Runnable wait) {
        Consumer<Text> sentence = recordPreliminary(Text.of("spec.time-passes"));
        wait.run();
        sentence.accept(Text.of("spec.time-passed", millis));
    }

    /** Adds a sentence about the result of the step that was recorded last. */
    public final void recordResult(Text sentence) {
        int last = transcript.size() - 1;
        replace(last, Text.sentences(transcript.get(last), sentence));
        trace(sentence);
    }

    /** Like {@link #recordResult(Text)}, with words that are not in the catalogue. */
    protected final void recordResult(String sentence) {
        recordResult(Text.verbatim(sentence));
    }

    /**
     * Removes the last {@code count} sentences if they also occur earlier in the transcript. Returns whether it did.
     */
    public final boolean removeRepetition(int count) {
        int start = transcript.size() - count;
        List<Text> last = transcript.subList(start, transcript.size());
        int first = Collections.indexOfSubList(transcript, last);
        if (first < start) {
            lastRepetition = List.copyOf(transcript.subList(first, first + count));
            last.clear();
        }
        return first < start;
    }

    /** The events that lead to a failure with these {@code facts}, as the report lists them. */
    final List<Text> story(Text facts) {
        return folding().apply(transcript, lastRepetition, facts);
    }

    /** The simulation in which the test takes place; empty if the code under test is called directly. */
    public abstract Optional<Simulation> simulation();

    /**
     * Runs {@code part} of the check of a task, which may lead into a later task. Returns false if it has reached a gap of the
     * skeleton; the test must then end.
     */
    public static boolean runUpToGap(Runnable part) {
        try {
            part.run();
            return true;
        } catch (NodeFailure | TodoException e) {
            if (e instanceof TodoException || e.getCause() instanceof TodoException) {
                return false;
            }
            throw e;
        }
    }
}
