// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.Term;
import io.multiraft.grader.classroom.table.GradeChanges;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradingRules;
import java.util.Collection;
import java.util.function.Consumer;

/** The grades as the commands see them that change or copy results. A mistake in the rules does not stop these. */
final class ClassState {
    private final ResultFolder results;
    private final Consumer<String> notices;
    private boolean hasValidRules = true;

    ClassState(ResultFolder results, Consumer<String> notices) {
        this.results = results;
        this.notices = notices;
    }

    GradeTable table(Term term) {
        try {
            return GradeTable.provisional(term, hasValidRules ? RulesOptions.stored(results) : GradingRules.NONE);
        } catch (IllegalArgumentException e) {
            GradeTable table = GradeTable.provisional(term, GradingRules.NONE);
            hasValidRules = false;
            notices.accept("this command does not use your rules: " + e.getMessage());
            return table;
        }
    }

    /** Brings the working copies of {@code labs} up to date, and prints the grades that have changed. */
    GradeTable finish(Collection<String> labs, GradeChanges changes, Consumer<String> out) {
        return results.update(() -> {
            GradeTable table = table(results.read());
            labs.forEach(lab -> updateCopies(table, lab));
            changes.lines("changed grades", table).forEach(out);
            changes.markAsReported(table);
            return table;
        });
    }

    void updateCopies(GradeTable table, String lab) {
        results.copies(lab).update(table.choices(lab), table.term().lab(lab).store());
    }
}
