// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.puzzle.Answer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What the faulty and the correct system do in one action of an answer.
 *
 * @param step counted from 0; -1 for the start
 */
public record Difference(int step, List<Row> faulty, List<Row> correct) {
    /** An effect of the action, which {@code differs} if the other system has none like it at this point. */
    public record Row(String words, boolean differs) {}

    /** The first action in which they do different things. {@code answer} must count. */
    public static Difference of(Answer answer) {
        Position faulty = answer.faulty();
        Position correct = answer.correct().orElseThrow();
        int step = 0;
        while (step < faulty.steps().size() - 1 && wordsOf(faulty, step).equals(wordsOf(correct, step))) {
            step++;
        }
        return in(answer, step);
    }

    static Difference in(Answer answer, int step) {
        List<String> faulty = wordsOf(answer.faulty(), step);
        List<String> correct = wordsOf(answer.correct().orElseThrow(), step);
        return new Difference(step, rows(faulty, correct), rows(correct, faulty));
    }

    private static List<String> wordsOf(Position position, int step) {
        return step < 0 ? List.of() : position.steps().get(step).words();
    }

    private static List<Row> rows(List<String> own, List<String> other) {
        BitSet changed = new BitSet();
        for (AbstractDelta<String> delta : DiffUtils.diff(own, other).getDeltas()) {
            changed.set(delta.getSource().getPosition(), delta.getSource().last() + 1);
        }
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < own.size(); i++) {
            rows.add(new Row(own.get(i), changed.get(i)));
        }
        return rows;
    }
}
