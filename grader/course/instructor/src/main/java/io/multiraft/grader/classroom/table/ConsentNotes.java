// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.Lists;
import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Asks the instructor to accept or to reject the changes that need consent: held grades, and late commits that are better. */
public final class ConsentNotes {
    private ConsentNotes() {}

    /**
     * The notes about {@code table}. Consent is asked for once the new grade is known. Until then, another note says what to do.
     *
     * @param command the command that accepts all changes
     */
    public static List<String> of(GradeTable table, String command) {
        List<String> notes = new ArrayList<>();
        for (String lab : table.labs()) {
            table.rowsWhere(
                            lab,
                            standing -> standing.proposal()
                                    .filter(change -> !change.computed().isOpen())
                                    .isPresent())
                    .forEach(row -> notes.add(about(row, lab)));
        }
        if (!notes.isEmpty()) {
            notes.add("to accept these changes, run " + command
                    + ", or name some with =ID,ID; to reject one, add its entry to " + ResultFolder.RULES
                    + ", or set the grade with a correction in percent");
        }
        table.labs().forEach(lab -> aboutUngradedCommits(table, lab).ifPresent(notes::add));
        return notes;
    }

    private static String about(Row row, String lab) {
        Standing standing = row.standing(lab);
        String reason = standing.hasOffer()
                ? "held, because a late commit needs your consent: "
                : "held, because it was returned: ";
        String rejection = standing.nameOfKeptAttempt()
                .map(name -> "; the entry that rejects it is " + RulesFile.key(row.name()) + " = "
                        + Json.toSingleLine(name) + " in [attempts." + lab + "]")
                .orElse("");
        String correction = standing.replacesCorrectedResult()
                ? "; a correction in points was meant for the old result, so only --accept-changes="
                        + ShellWords.quoted(row.name()) + " adds them to the new one"
                : "";
        String other = standing.hasOffer() && standing.isHeld() ? "; without that commit, " + row.changeIn(lab) : "";
        return UntrustedText.printable(reason + row.proposalIn(lab) + other + rejection + correction);
    }

    private static Optional<String> aboutUngradedCommits(GradeTable table, String lab) {
        List<Row> rows = table.rowsWhere(
                lab,
                standing -> standing.offer() != null
                        && !standing.hasOffer()
                        && !standing.computed().isOpen());
        return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(lab + " has late commits of " + Notes.some(Lists.transform(rows, Row::who))
                        + " that are not graded; to see whether they are better, run "
                        + table.semester().lab(lab).results().command("grade " + lab + " REPOSITORIES")
                        + "; to ignore all late work, set max-days = 0 in [late] of " + ResultFolder.RULES);
    }
}
