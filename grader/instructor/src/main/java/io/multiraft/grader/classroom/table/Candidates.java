// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Iterables;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.table.GradingRules.LateRule;
import io.multiraft.grader.classroom.table.Lateness.Delay;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which of a student's candidates counts: the best after deductions, and the earliest on a tie. What is unknown about
 * a candidate matters only if this candidate could win.
 */
final class Candidates {
    /**
     * The grade before corrections.
     *
     * @param doubts why it is open
     * @param freeDays the free days that it uses at most
     * @param left the free days for later assignments
     */
    record Outcome(LabGrade grade, List<Doubt> doubts, double freeDays, FreeDays left) {}

    /** {@code percentKept} is an upper bound if the delay is unknown. */
    private record Candidate(
            Choice choice, Delay delay, double percentKept, Optional<Doubt> aboutCode, List<Doubt> doubts) {
        /** The points after deductions, times 100. Unknown code may earn {@code allPoints}. */
        double bound(long allPoints) {
            return percentKept
                    * (aboutCode.isPresent()
                            ? allPoints
                            : choice.result().orElseThrow().score());
        }
    }

    private final LateRule rule;
    private final FreeDays available;
    private final Candidate counting;
    private final Choice choice;

    /** The one that counts and all that could still replace it, the most promising first. */
    private final List<Candidate> contenders = new ArrayList<>();

    /** Where the last attempt counts instead of the best, it is the last candidate that can earn any points. */
    Candidates(
            String key,
            List<Choice> attempts,
            Lateness lateness,
            OpenGrades open,
            GradingRules rules,
            FreeDays available) {
        GradedAssignment lab = attempts.get(0).lab();
        boolean countsBest =
                rules.countsBest().getOrDefault(lab.name(), lab.facts().choosesBest());
        rule = rules.late();
        this.available = available;
        List<Candidate> all = new ArrayList<>();
        lateness.candidates(key, attempts).forEach((each, delay) -> all.add(candidate(key, each, delay, open)));
        List<Candidate> viable =
                all.stream().filter(each -> each.percentKept() > 0).toList();
        Candidate last = Iterables.getLast(viable, all.getLast());
        contenders.addAll(countsBest && viable.size() > 1 ? contendersAmong(viable, lab) : List.of(last));
        counting = contenders.get(0);
        String code = counting.choice().upload().code();
        List<Choice> outscored = viable.stream()
                .skip(viable.indexOf(counting) + 1L)
                .filter(each -> !contenders.contains(each))
                .map(Candidate::choice)
                .filter(each -> !Objects.equals(each.upload().code(), code))
                .toList();
        choice = counting.choice()
                .beside(attempts.subList(attempts.indexOf(last.choice()) + 1, attempts.size()), outscored);
    }

    private Candidate candidate(String key, Choice each, Delay delay, OpenGrades open) {
        Optional<Doubt> aboutCode = open.aboutCode(each);
        List<Doubt> doubts = Stream.of(aboutCode.stream(), open.aboutUpload(key, each).stream(), delay.doubt().stream())
                .flatMap(Function.identity())
                .toList();
        double kept = delay.doubt().isPresent() ? 100 : rule.percentKept(delay.days(), available.atMost());
        return new Candidate(each, delay, kept, aboutCode, doubts);
    }

    /** The best candidate that is known, and then the others that could earn more, or the same with fewer late days. */
    private static List<Candidate> contendersAmong(List<Candidate> viable, GradedAssignment lab) {
        Optional<Candidate> best = viable.stream()
                .filter(each -> each.doubts().isEmpty())
                .reduce((earlier, later) -> later.bound(0) > earlier.bound(0) ? later : earlier);
        long allPoints = best.flatMap(each -> each.choice().result())
                .map(result -> result.max() + lab.store().bonusOf(result))
                .orElse((long) Integer.MAX_VALUE);
        Comparator<Candidate> betterFirst = Comparator.comparingDouble(each -> -each.bound(allPoints));
        Stream<Candidate> undecided = viable.stream()
                .filter(each -> !each.doubts().isEmpty())
                .filter(each -> best.isEmpty()
                        || each.bound(allPoints) > best.get().bound(allPoints)
                        || (each.bound(allPoints) == best.get().bound(allPoints)
                                && each.delay().doubt().isEmpty()
                                && each.delay().days() < best.get().delay().days()))
                .sorted(betterFirst);
        return Stream.concat(best.stream(), undecided).toList();
    }

    /** The attempt that counts, as far as this is known. */
    Choice choice() {
        return choice;
    }

    /** The attempts that have to be read or graded before the grade is known, the most promising first. */
    List<Attempt> toGrade() {
        return contenders.stream()
                .map(Candidate::choice)
                .filter(each -> each.needsGrading() || each.attempt().isUnreadable())
                .map(Choice::attempt)
                .toList();
    }

    /** Deducts from {@code graded} for the delay. Work without points uses no free days. {@code isSet} says that a correction decides. */
    Outcome deductFrom(LabGrade graded, boolean isSet) {
        LabGrade grade = graded;
        for (Candidate rival : Iterables.skip(contenders, 1)) { // its remarks may say why it is not known
            for (Text remark : rival.choice().upload().arrival().translatableRemarks()) {
                grade = grade.with(remark);
            }
        }
        List<Doubt> doubts = new ArrayList<>();
        contenders.forEach(each -> doubts.addAll(each.doubts()));
        Delay delay = counting.delay();
        double least = rule.freeDaysUsed(delay.days(), available.atLeast());
        double most = rule.freeDaysUsed(delay.days(), available.atMost());
        if (doubts.isEmpty() && most > 0 && grade.points() == 0) {
            return new Outcome(
                    grade.with(0, Text.of("feedback.late-without-points", delay.text())), doubts, 0, available);
        }
        FreeDays left =
                doubts.isEmpty() || isSet ? available.minus(least, most) : available.minus(0, mostFreeDaysOfAny());
        if (rule.percent(delay.days(), least) != rule.percent(delay.days(), most)) {
            doubts.add(new Doubt(Text.of("feedback.free-days-open"), "settle that grade first"));
            return new Outcome(grade.with(delay.text()), doubts, most, available.minus(0, most));
        }
        return new Outcome(delay.doubt().isPresent() ? grade : grade.late(delay, rule, most), doubts, most, left);
    }

    private double mostFreeDaysOfAny() {
        return contenders.stream()
                .map(Candidate::delay)
                .mapToDouble(delay -> delay.doubt().isPresent()
                        ? available.atMost()
                        : rule.freeDaysUsed(delay.days(), available.atMost()))
                .max()
                .orElseThrow();
    }
}
