// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.common.collect.Lists;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * A <em>case</em> is a fixed list of steps for a {@link ModelBasedTest}. The cases of a test enumerate what random steps
 * reach too seldom: each pair of overlapping operations, the same request before and after each change of a server's
 * state, and each deadline under each kind of traffic.
 *
 * <p>A method that builds a case, or a family of similar cases, has a sentence as its name.
 */
public final class Cases {
    /**
     * Consecutive runs begin this many cases apart, so that even a few runs get cases of different kinds. The number is
     * odd, and so a power of two of consecutive runs still begin at every position once.
     */
    private static final int STRIDE = 37;

    private Cases() {}

    /**
     * The cases of one run. Any {@code runs} consecutive runs, a power of two, get each case exactly once. The test must
     * have that many runs even in the grading of a class, or the seed would decide which cases are left out.
     */
    public static <T> Stream<T> ofRun(List<T> cases, int runs, long seed) {
        return positionsOfRun(cases.size(), runs, seed).stream().map(cases::get);
    }

    /**
     * The share of one run among {@code count} inputs, in ascending order. Any {@code runs} consecutive runs together get
     * each position at least once.
     */
    public static List<Integer> positionsOfRun(int count, int runs, long seed) {
        int cycle = Dimensions.cycleWithin(runs);
        List<Integer> positions = new ArrayList<>();
        for (int position = Math.floorMod(seed * STRIDE, cycle); position < count; position += cycle) {
            positions.add(position);
        }
        return positions;
    }

    /** The steps of all {@code parts}, one after the other. */
    @SafeVarargs
    public static <S> List<S> concat(List<? extends S>... parts) {
        List<S> steps = new ArrayList<>();
        for (List<? extends S> part : parts) {
            steps.addAll(part);
        }
        return steps;
    }

    /** All sequences of {@code length} elements of {@code alphabet}. */
    public static <S> List<List<S>> sequences(List<S> alphabet, int length) {
        return Lists.cartesianProduct(Collections.nCopies(length, alphabet));
    }

    /**
     * Repeats {@code traffic} as long as {@code continues} accepts the number of rounds so far. The transcript keeps the
     * first and the last complete round as one event each, and the round in which the traffic itself fails. Of the
     * events between them, it keeps the last one that is of a new kind, such as a change of role.
     *
     * @param pause lets {@code millis} ms pass
     */
    public static void repeat(
            ModelBasedTest<?> test, Runnable traffic, long millis, Runnable pause, IntPredicate continues) {
        List<Text> sentences = test.sentences();
        int start = sentences.size();
        traffic.run();
        test.record(sentences.size() > start ? Text.of("spec.repeated", millis) : Text.of("spec.time-passes"));
        List<Text> firstRound = sentences.subList(start, sentences.size());
        Text event = Text.sentences(List.copyOf(firstRound));
        firstRound.clear();
        sentences.add(event);
        int end = sentences.size();
        int endOfRound = end;
        Optional<Text> lastOfNewKind = Optional.empty();
        pause.run();
        for (int rounds = 1; continues.test(rounds); rounds++) {
            int startOfRound = sentences.size();
            traffic.run();
            Text round = Text.sentences(sentences.subList(startOfRound, sentences.size()));
            if (!round.isEmpty()) { // otherwise, the code acts on its own, and each of its actions may matter
                for (Text sentence : sentences.subList(endOfRound, sentences.size())) {
                    if (!event.has(sentence.key())) {
                        lastOfNewKind = Optional.of(sentence);
                    }
                }
                sentences.subList(end, sentences.size()).clear();
                lastOfNewKind.filter(sentence -> !round.has(sentence.key())).ifPresent(sentences::add);
                sentences.add(Text.of("spec.after-similar", round));
                endOfRound = sentences.size();
            }
            pause.run();
        }
    }
}
