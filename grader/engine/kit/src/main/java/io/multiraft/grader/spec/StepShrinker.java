// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.common.collect.Iterators;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Searches for the shortest and plainest input with which a {@link ModelBasedTest} fails in the same way. The number of
 * events is limited, but not the time, so the result depends only on the input and on the code under test.
 */
final class StepShrinker<S> {
    /** Limits the time for shrinking to about a second. */
    private static final long MAX_EVENTS = 200_000;

    /** What a sentence costs in addition to the events that a simulation counts. */
    private static final long EVENTS_PER_SENTENCE = 3;

    /** What it costs to set up a test. */
    private static final long EVENTS_PER_EXECUTION = 150;

    /** With more steps, there are too many pairs to try. */
    private static final int MAX_STEPS_FOR_PAIRS = 12;

    private final Function<TestInput<S>, TestExecution<S>> executor;
    private final List<PlainValues<?>> plainValues;
    private final Set<TestInput<S>> tried = new HashSet<>();
    private TestExecution<S> smallest;
    private int storyLength;
    private long events;
    private TestInput<S> input;

    /** The decisions so far; or all of them, if they are repeated without executing anything. */
    private final ShrinkPath path;

    private int candidateCount;
    private int rounds;

    StepShrinker(
            TestExecution<S> failed,
            List<PlainValues<?>> plainValues,
            Function<TestInput<S>, TestExecution<S>> executor) {
        this.smallest = failed;
        this.storyLength = failed.story().size();
        this.plainValues = plainValues;
        this.executor = executor;
        this.input = failed.input();
        this.path = new ShrinkPath(0, null, new ArrayList<>(), new ArrayList<>());
    }

    /** A shrinker that repeats the decisions of {@code path}. */
    StepShrinker(TestInput<S> input, List<PlainValues<?>> plainValues, ShrinkPath path) {
        this.input = input;
        this.plainValues = plainValues;
        this.executor = null;
        this.path = path;
    }

    private boolean isRepeating() {
        return executor == null;
    }

    ShrinkPath path() {
        return path;
    }

    /** Each kind of change can make another one possible, so all are repeated until none succeeds. */
    TestInput<S> shrink() {
        TestInput<S> before;
        do {
            before = input();
            simplifySituation();
            skipParts();
            removeSteps();
            simplifySteps();
            if (input().equals(before)) {
                removePair();
            }
        } while (!input().equals(before));
        return input();
    }

    /**
     * Phrases for the plain values with which the events of the shrunk input pass the test. If other events happen with a
     * value, the run may merely avoid the bug.
     */
    List<Text> valuesThatPass() {
        Map<TestInput<S>, Text> candidates = new LinkedHashMap<>();
        for (PlainValues<?> plain : plainValues) {
            plain.plainerThan(input().situation()).stream()
                    .findFirst()
                    .ifPresent(situation -> candidates.put(input().in(situation), plain.phrase()));
        }
        for (int i = 0; i < input().steps().size(); i++) {
            for (Simplification change : Simplification.of(input().steps().get(i))) {
                candidates.put(input().with(i, change), change.phrase());
            }
        }
        Set<Text> phrases = new LinkedHashSet<>();
        candidates.forEach((candidate, phrase) -> {
            if (!phrase.isEmpty()
                    && !phrases.contains(phrase)
                    && events < 2 * MAX_EVENTS
                    && passesSameEvents(executeAndCount(candidate.withAllParts()))) {
                phrases.add(phrase);
            }
        });
        return List.copyOf(phrases);
    }

    private boolean passesSameEvents(TestExecution<S> plainer) {
        Iterator<String> events = plainer.kindsOfEvents().iterator();
        return plainer.hasPassed()
                && smallest.kindsOfEvents().stream().allMatch(kind -> Iterators.contains(events, kind));
    }

    private TestInput<S> input() {
        return input;
    }

    /**
     * Tries {@code candidate}, but accepts no longer counterexample. Fewer steps can make a longer one, if the checks
     * after the last step must then find the bug.
     */
    private boolean tryShorter(TestInput<S> candidate) {
        return tryInput(candidate, storyLength);
    }

    private boolean tryInput(TestInput<S> candidate, int maxStoryLength) {
        candidateCount++;
        if (!isRepeating() && failsInSameWay(candidate, maxStoryLength)) {
            path.accepted().add(candidateCount);
        }
        boolean isAccepted = path.accepted().contains(candidateCount);
        if (isAccepted) {
            input = candidate;
        }
        return isAccepted;
    }

    private boolean failsInSameWay(TestInput<S> candidate, int maxStoryLength) {
        if (events >= MAX_EVENTS || candidate.equals(input()) || !tried.add(candidate)) {
            return false;
        }
        TestExecution<S> execution = executeAndCount(candidate);
        if (!execution.failsLike(smallest)) {
            return false;
        }
        int length = execution.story().size();
        if (length > maxStoryLength) {
            return false;
        }
        smallest = execution;
        storyLength = length;
        return true;
    }

    private TestExecution<S> executeAndCount(TestInput<S> candidate) {
        TestExecution<S> execution = executor.apply(candidate);
        ModelBasedTest<S> test = execution.test();
        events += EVENTS_PER_EXECUTION
                + test.simulation().map(Simulation::eventCount).orElse(0L)
                + test.sentences().size() * EVENTS_PER_SENTENCE;
        return execution;
    }

    private void simplifySituation() {
        for (PlainValues<?> plain : plainValues) {
            for (Situation situation : plain.plainerThan(input().situation())) {
                if (tryInput(input().in(situation), Integer.MAX_VALUE)
                        || tryShorter(input().in(situation).withAllParts())) {
                    break;
                }
            }
        }
    }

    private void skipParts() {
        if (!isRepeating()) {
            path.parts().add(smallest.test().executedParts());
        }
        path.parts().get(rounds++).forEach(part -> tryShorter(input().skipping(part)));
    }

    private void removeSteps() {
        for (int size = input().steps().size(); size > 0; size /= 2) {
            int from = 0;
            while (from < input().steps().size()) {
                if (!tryShorter(input().without(from, size))) {
                    from += size;
                }
            }
        }
    }

    /** Tries to remove two steps at once. They may cancel each other out, such as a request and its reply. */
    private void removePair() {
        int size = input().steps().size();
        for (int second = 1; second < size && size <= MAX_STEPS_FOR_PAIRS; second++) {
            for (int first = 0; first < second; first++) {
                if (tryShorter(input().without(second, 1).without(first, 1))) {
                    return;
                }
            }
        }
    }

    private void simplifySteps() {
        for (int i = 0; i < input().steps().size(); i++) {
            for (Simplification change : Simplification.of(input().steps().get(i))) {
                if (change.to().equals(Pick.FIRST)) { // several steps may need the same client or key
                    tryShorter(input().withSteps(input().steps().stream()
                            .map(change::applyToAllPicks)
                            .toList()));
                }
                tryShorter(input().with(i, change));
            }
        }
    }
}
