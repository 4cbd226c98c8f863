// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import com.github.difflib.DiffUtils;
import com.google.common.collect.Lists;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.puzzle.Answer;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The first action of an answer in which the faulty and the correct system do different things.
 *
 * @param step counted from 0
 */
public record Difference(int step, List<Row> faulty, List<Row> correct) {
    /** An effect of the action, which {@code differs} if the other system has none like it at this point. */
    public record Row(String words, boolean differs) {}

    /** {@code answer} must count. */
    public static Difference of(Answer answer) {
        List<List<String>> faulty = Lists.transform(answer.faulty().steps(), Position.Step::words);
        List<List<String>> correct =
                Lists.transform(answer.correct().orElseThrow().steps(), Position.Step::words);
        int step = IntStream.range(0, faulty.size())
                .filter(i -> !faulty.get(i).equals(correct.get(i)))
                .findFirst()
                .orElse(faulty.size() - 1);

        return new Difference(
                step, rows(faulty.get(step), correct.get(step)), rows(correct.get(step), faulty.get(step)));
    }

    private static List<Row> rows(List<String> own, List<String> other) {
        Set<Integer> changed = DiffUtils.diff(own, other).getDeltas().stream()
                .flatMap(delta -> IntStream.rangeClosed(
                                delta.getSource().getPosition(),
                                delta.getSource().last())
                        .boxed())
                .collect(Collectors.toSet());
        return IntStream.range(0, own.size())
                .mapToObj(i -> new Row(own.get(i), changed.contains(i)))
                .toList();
    }
}
