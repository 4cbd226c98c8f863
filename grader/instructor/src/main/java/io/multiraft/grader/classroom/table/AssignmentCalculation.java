// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.download.Download;
import io.multiraft.grader.classroom.table.GradingRules.Correction;
import io.multiraft.grader.text.Quantity;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Computes the grades of one assignment from its facts and the rules. It knows nothing of what was returned. */
final class AssignmentCalculation {
    private final GradedAssignment lab;
    private final ClassMembers members;
    private final Map<String, FreeDays> freeDays;
    private final Notes notes;
    private final Lateness lateness;
    private final OpenGrades open;
    private final Map<String, Candidates> candidates = new LinkedHashMap<>();
    private final List<SubmissionResult> results = new ArrayList<>();
    private final PossiblePoints possible;
    private final ListMultimap<String, Correction> corrections;
    private final Map<String, LabGrade> excused = new HashMap<>();

    /** {@code left} has the free days that the earlier assignments have left to each row. */
    AssignmentCalculation(
            GradedAssignment lab, GradingRules rules, ClassMembers members, Map<String, FreeDays> left, Notes notes) {
        this.lab = lab;
        this.members = members;
        this.freeDays = Map.copyOf(left);
        this.notes = notes;
        Deadlines deadlines = new Deadlines(lab, rules, members);
        lateness = new Lateness(lab, rules, deadlines, members, notes);
        open = new OpenGrades(lab, members, deadlines);
        for (String key : members.keys()) {
            members.submission(key, lab.name())
                    .map(name -> new Candidates(key, Choice.allOf(lab, name), lateness, open, rules, left.get(key)))
                    .ifPresent(own -> candidates.put(key, own));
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
        addExcused(rules);
    }

    private void addExcused(GradingRules rules) {
        LabGrade onPlatform = LabGrade.withoutResult(
                Remark.of(Text.of("feedback.excused-by-platform")), possible, LabGrade.State.EXCUSED);
        Map<String, String> cells = lab.roster()
                .flatMap(own -> GradeColumn.ofLab(lab.name(), own).map(column -> column.gradesIn(own)))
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
        Candidates.Outcome outcome = beforeCorrections(key, entries);
        LabGrade grade = outcome.grade().settled(excused.containsKey(key) ? List.of() : entries, outcome.doubts());
        Candidates own = candidates.get(key);
        Choice choice = own == null ? null : own.choice();
        ReturnedGrade entry =
                grade.isOpen() ? null : ReturnedGrade.of(outcome.grade(), grade, choice, outcome.freeDays());
        return new Standing(grade, choice, own == null ? List.of() : own.toGrade(), outcome.left(), entry, null, true);
    }

    private Candidates.Outcome beforeCorrections(String key, List<Correction> entries) {
        if (excused.containsKey(key)) {
            lateness.skip(key, "the student is excused");
            entries.forEach(entry -> notes.toExplain(
                    key, lab.name() + ": the correction has no effect, because the student is excused"));
            return new Candidates.Outcome(excused.get(key), List.of(), 0, freeDays.get(key));
        } else if (!candidates.containsKey(key)) {
            lateness.skip(key, "there is no result");
            List<Doubt> doubts = members.isStranger(key) ? List.of() : open.withoutUpload(key);
            return new Candidates.Outcome(withoutUpload(doubts.isEmpty()), doubts, 0, freeDays.get(key));
        }
        Candidates own = candidates.get(key);
        lateness.explainExtension(key, own.choice());
        return own.deductFrom(graded(own.choice(), key), entries.stream().anyMatch(Correction::setsGrade));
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
