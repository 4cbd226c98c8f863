// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Semester;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.text.Quantity;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Computes the grades of one assignment from its facts and the rules. Of what was returned, it knows only to which late commits the instructor has consented. */
final class AssignmentCalculation {
    private final GradedAssignment lab;
    private final ClassMembers members;
    private final Map<String, FreeDays> freeDays;
    private final Notes notes;
    private final Lateness lateness;
    private final OpenGrades open;
    private final Deadlines deadlines;
    private final CandidateSearch search;
    private final Map<String, CandidateSearch.Found> found = new HashMap<>();
    private final Map<String, Candidates> candidates = new LinkedHashMap<>();
    private final List<SubmissionResult> results = new ArrayList<>();
    private final PossiblePoints possible;
    private final ListMultimap<String, Correction> corrections;
    private final Map<String, LabGrade> excused = new HashMap<>();

    /** {@code left} has the free days that the earlier assignments have left to each row. */
    AssignmentCalculation(
            Semester semester,
            GradedAssignment lab,
            GradingRules rules,
            ClassMembers members,
            Map<String, FreeDays> left,
            GradeRecord.Entries returned,
            Notes notes) {
        this.lab = lab;
        this.members = members;
        this.freeDays = Map.copyOf(left);
        this.notes = notes;
        deadlines = new Deadlines(lab, rules, members);
        lateness = new Lateness(lab, rules, deadlines, members, notes);
        open = new OpenGrades(semester, lab, members, deadlines);
        search = new CandidateSearch(lab, rules, members, deadlines, lateness);
        for (String key : members.keys()) {
            members.submission(key, lab.name()).ifPresent(name -> addCandidates(key, name, returned));
        }
        candidates.values().forEach(each -> each.choice().result().ifPresent(results::add));
        possible = new PossiblePoints(
                results.stream().mapToLong(SubmissionResult::max).max().orElse(0),
                results.stream().mapToLong(lab.store()::bonusOf).max().orElse(0));
        if (possible.hasOnlyBonus() && rules.weights().isEmpty()) {
            notes.toDecide(lab.name() + " has only a bonus of " + Quantity.of(possible.bonus(), "point")
                    + ", but without weights it adds as much to the total as a whole assignment; set weights in "
                    + ResultFolder.RULES);
        }
        if (results.stream()
                        .filter(SubmissionResult::dependsOnSettings)
                        .map(SubmissionResult::settings)
                        .distinct()
                        .count()
                > 1) {
            notes.toExplain(
                    "the results of " + lab.name() + " come from different seeds, options or versions of the grader;"
                            + " to grade all alike, run " + lab.commandToGradeAgain());
        }
        corrections = members.corrections(lab.name(), rules);
        addExcused(semester, rules);
        if (!lateness.countsBest()
                && lab.facts().choosesBest()
                && !rules.countsBest().containsKey(lab.name())) {
            noteLastAttempts();
        }
    }

    private void addCandidates(String key, String submission, GradeRecord.Entries returned) {
        Predicate<Choice> wasReturned = choice -> returned.hasCode(key, choice.upload());
        CandidateSearch.Found own = search.of(key, submission, wasReturned);
        found.put(key, own);
        candidates.put(
                key,
                new Candidates(key, own, lateness, open, wasReturned.or(_ -> own.name() != null), freeDays.get(key)));
    }

    /** The grades of release 3.0.0 stay until the assignment is graded again, which lists those that change. */
    private void noteLastAttempts() {
        List<String> keys = candidates.keySet().stream()
                .filter(key -> found.get(key).candidates().size() > 1)
                .toList();
        if (!keys.isEmpty()) {
            notes.toDecide(lab.name() + ": release 3.0.0 has let the last attempt of " + Notes.some(keys)
                    + " count, although work that was in time may be better; to compare them, grade the download of "
                    + lab.name() + " again");
        }
    }

    private void addExcused(Semester semester, GradingRules rules) {
        LabGrade onPlatform = LabGrade.excusedOnPlatform(possible);
        Map<String, String> cells = PlatformColumn.read(semester, lab.name())
                .<Map<String, String>>map(PlatformColumn::cells)
                .or(() -> lab.roster()
                        .flatMap(own -> GradeColumn.ofLab(lab.name(), own).map(column -> column.gradesIn(own))))
                .orElse(Map.of());
        Maps.filterValues(cells, LabGrade.EXCUSED::equalsIgnoreCase).forEach((key, _) -> excused.put(key, onPlatform));
        members.byRow("excused", lab.name(), rules.excused())
                .forEach((key, why) -> excused.put(key, LabGrade.excused(why, possible)));
    }

    /** The results of the attempts that count, as far as they exist. */
    List<SubmissionResult> results() {
        return results;
    }

    /** Names the files that belong to nobody, unless the note about the open ones of these {@code grades} does. */
    void noteUnownedFiles(Map<String, LabGrade> grades) {
        Set<String> withoutUpload = Sets.difference(grades.keySet(), candidates.keySet());
        if (lab.facts().checksUploads()
                && withoutUpload.stream().map(grades::get).anyMatch(LabGrade::isOpen)) {
            return;
        }
        ListMultimap<String, String> strays =
                MultimapBuilder.treeKeys().arrayListValues().build();
        lab.facts().strays().forEach(stray -> strays.put(stray.download(), stray.name()));
        for (String download : strays.keySet()) {
            notes.toDecide(lab.name() + ": these files in " + Download.shortName(download)
                    + " belong to nobody, and are not graded: " + Notes.some(strays.get(download))
                    + "; grade that download again with --assign FILE=ID or --assign FILE=nobody");
        }
    }

    /** Call this once for each row. */
    Standing of(String key) {
        List<Correction> entries = corrections.get(key);
        Candidates own = candidates.get(key);
        if (excused.containsKey(key)) {
            skip(key, "the student is excused");
            entries.forEach(entry -> notes.toExplain(
                    key, lab.name() + ": the correction has no effect, because the student is excused"));
            return standing(
                    key, own, new Candidates.Outcome(excused.get(key), List.of(), 0, freeDays.get(key)), List.of());
        } else if (own == null) {
            skip(key, "there is no result");
            List<Doubt> doubts = members.isStranger(key) ? List.of() : open.withoutUpload(key);
            return standing(
                    key,
                    null,
                    new Candidates.Outcome(withoutUpload(doubts.isEmpty()), doubts, 0, freeDays.get(key)),
                    entries);
        }
        lateness.explainExtension(key, own.choice());
        Standing standing = standing(key, own, beforeCorrections(key, own), entries);

        return own.lacksConsent() && !standing.computed().hasPercentage() ? withOffer(key, standing) : standing;
    }

    private void skip(String key, String reason) {
        lateness.skip(key, reason);
        if (search.hasEntry(key)) {
            notes.toExplain(
                    key, "[attempts." + lab.name() + "]: the entry for " + key + " has no effect, because " + reason);
        }
    }

    /** Adds the grade that the instructor's consent to late commits would give, if it is better, or may be. */
    private Standing withOffer(String key, Standing standing) {
        Candidates all = new Candidates(key, found.get(key), lateness, open, _ -> true, freeDays.get(key));
        Standing offer = standing(key, all, beforeCorrections(key, all), corrections.get(key));
        boolean mayBeBetter = offer.computed().isOpen()
                || (standing.computed().isFinal()
                        && offer.computed().fractionOfMax()
                                > standing.computed().fractionOfMax());
        return mayBeBetter ? standing.offering(offer) : standing;
    }

    private Standing standing(String key, Candidates own, Candidates.Outcome outcome, List<Correction> entries) {
        LabGrade grade = outcome.grade().settled(entries, outcome.doubts());
        Choice choice = own == null ? null : own.choice();
        String name = own == null ? null : found.get(key).name();
        ReturnedGrade entry =
                grade.isOpen() ? null : ReturnedGrade.of(outcome.grade(), grade, choice, outcome.freeDays(), name);
        return new Standing(
                grade,
                choice,
                own == null ? List.of() : own.toGrade(),
                outcome.left(),
                entry,
                null,
                !couldBeBackdated(choice),
                open.beforeDeadline(key, choice == null ? key : choice.submission())
                        .isPresent(),
                null);
    }

    /** Students can set the date of a commit. One that claims to be in time should have been there when the grade was returned. */
    private boolean couldBeBackdated(Choice choice) {
        Commit commit = choice == null ? null : choice.upload().origin().commit();
        return commit != null
                && lab.isFromRepository(choice.upload())
                && deadlines
                        .ofClass()
                        .filter(deadline -> deadlines.daysAfter(deadline, commit.time()) == 0)
                        .isPresent();
    }

    private Candidates.Outcome beforeCorrections(String key, Candidates own) {
        LabGrade graded = graded(own.choice(), key);
        String name = found.get(key).name();
        List<Doubt> doubts = new ArrayList<>(found.get(key).doubt().stream().toList());
        if (name != null) {
            graded = graded.with(Text.of("feedback.named-attempt", name));
        } else if (lab.facts().separatesLateWork() && canBeImproved(graded)) {
            open.beforeDeadline(key, own.choice().submission()).ifPresent(doubts::add);
        }
        return own.deductFrom(graded, doubts, corrections.get(key).stream().anyMatch(Correction::setsGrade));
    }

    private static boolean canBeImproved(LabGrade grade) {
        return grade.result() != null
                && grade.points() < Math.max(1, grade.max() + grade.possible().bonus());
    }

    /** The points that the tests have given to the attempt that counts. */
    private LabGrade graded(Choice choice, String key) {
        if (choice.needsGrading()) {
            return new LabGrade(null, 0, possible, LabGrade.State.FINAL, List.of());
        }
        LabGrade grade = LabGrade.of(choice.result().orElseThrow()).withBonus(possible.bonus());
        if (members.isStranger(key)) {
            return grade.with(Text.of("feedback.not-in-roster"));
        }
        return choice.submission().equals(key) ? grade : grade.with(Text.of("feedback.graded-as", choice.submission()));
    }

    private LabGrade withoutUpload(boolean isCertain) {
        Text remark = members.hasRoster() ? Text.of("feedback.nothing-handed-in") : Text.of("feedback.not-handed-in");
        return LabGrade.withoutResult(
                Remark.of(isCertain ? remark : Text.of("feedback.no-upload-found")), possible, LabGrade.State.FINAL);
    }
}
