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
import java.util.function.Predicate;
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
            Choice choice,
            Delay delay,
            LateRule rule,
            double percentKept,
            Optional<Doubt> aboutCode,
            List<Doubt> doubts) {
        /** The points after deductions, times 100. Unknown code may earn {@code allPoints}. */
        double bound(long allPoints) {
            return percentKept
                    * (aboutCode.isPresent()
                            ? allPoints
                            : choice.result().orElseThrow().score());
        }
    }

    private final FreeDays available;
    private final Candidate counting;
    private final Choice choice;

    private final List<Candidate> all = new ArrayList<>();

    /** The one that counts and all that could still replace it, the most promising first. */
    private final List<Candidate> contenders = new ArrayList<>();

    /**
     * Where the last attempt counts instead of the best, it is the last candidate that can earn any points.
     *
     * @param isAccepted whether a late commit counts although no rule says what it costs
     */
    Candidates(
            String key,
            CandidateSearch.Found found,
            Lateness lateness,
            OpenGrades open,
            Predicate<Choice> isAccepted,
            FreeDays available) {
        this.available = available;
        List<Choice> attempts = found.attempts();
        lateness.delays(key, found.candidates()).forEach((each, delay) -> {
            LateRule rule = lateness.ruleFor(key, each);
            all.add(
                    rule.needsConsent() && isAccepted.test(each)
                            ? candidate(key, each, Delay.of(delay.days(), delay.remark()), LateRule.NONE, open)
                            : candidate(key, each, delay, rule, open));
        });
        List<Candidate> viable =
                withWork(all.stream().filter(each -> each.percentKept() > 0).toList());
        Candidate last = viable.isEmpty() ? withoutPoints() : viable.getLast();
        contenders.addAll(
                lateness.countsBest() && viable.size() > 1
                        ? contendersAmong(viable, last.choice().lab())
                        : List.of(last));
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

    /** The code that was handed out is no attempt, so it stands for the grade only if there is nothing else. */
    private static List<Candidate> withWork(List<Candidate> viable) {
        List<Candidate> attempts = viable.stream()
                .filter(each -> !each.choice().upload().lacksWork())
                .toList();
        return attempts.isEmpty() ? viable.stream().limit(1).toList() : attempts;
    }

    /** If all candidates are too late, any of them gives the same grade, so no further commit has to be read. */
    private Candidate withoutPoints() {
        return Iterables.getLast(
                Iterables.filter(
                        all,
                        each -> each.choice().upload().origin().commit() == null
                                || !each.choice().upload().isUnread()),
                all.getLast());
    }

    private Candidate candidate(String key, Choice each, Delay delay, LateRule rule, OpenGrades open) {
        Optional<Doubt> aboutCode = open.aboutCode(each);
        List<Doubt> doubts = Stream.of(aboutCode.stream(), open.aboutUpload(key, each).stream(), delay.doubt().stream())
                .flatMap(Function.identity())
                .toList();
        double kept = delay.doubt().isPresent() ? 100 : rule.percentKept(delay.days(), available.atMost());
        return new Candidate(each, delay, rule, kept, aboutCode, doubts);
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

    /** Whether a late commit is among the candidates that cannot count without the instructor's consent. */
    boolean lacksConsent() {
        return all.stream().anyMatch(each -> each.rule().needsConsent() && each.percentKept() == 0);
    }

    /** The attempts that have to be read or graded before the grade is known, the most promising first. */
    List<Attempt> toGrade() {
        return contenders.stream()
                .map(Candidate::choice)
                .filter(each -> each.needsGrading() || each.attempt().isUnreadable())
                .map(Choice::attempt)
                .toList();
    }

    /**
     * Deducts from {@code graded} for the delay. Work without points uses no free days.
     *
     * @param otherDoubts what is unknown besides the candidates
     * @param isSet whether a correction decides
     */
    Outcome deductFrom(LabGrade graded, List<Doubt> otherDoubts, boolean isSet) {
        LabGrade grade = graded;
        for (Candidate rival : Iterables.skip(contenders, 1)) { // its remarks may say why it is not known
            for (Text remark : rival.choice().upload().arrival().translatableRemarks()) {
                grade = grade.with(remark);
            }
        }
        List<Doubt> doubts = new ArrayList<>(otherDoubts);
        contenders.forEach(each -> doubts.addAll(each.doubts()));
        Delay delay = counting.delay();
        LateRule rule = counting.rule();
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
                .mapToDouble(each -> each.delay().doubt().isPresent()
                        ? available.atMost()
                        : each.rule().freeDaysUsed(each.delay().days(), available.atMost()))
                .max()
                .orElseThrow();
    }
}
