// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.base.Splitter;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The option with which an instructor lets existing grades change. */
final class AcceptOption {
    static final String NAME = "--accept-changes";

    @Option(names = NAME, paramLabel = "WHO", arity = "0..1", fallbackValue = "")
    private String who;

    boolean isUsed() {
        return who != null;
    }

    /** Whether the grades of a row of {@code table} may change. A team is one of the assignment {@code lab}. */
    Predicate<Row> rowsIn(GradeTable table, String lab) {
        if (who == null || who.isEmpty()) {
            return row -> isUsed();
        }
        Set<String> keys = new HashSet<>();
        for (String name : Splitter.on(',').trimResults().omitEmptyStrings().split(who)) {
            List<Row> rows = table.named(name, lab);
            if (rows.isEmpty()) {
                throw new IllegalArgumentException(
                        NAME + ": there is no student or submission " + name + table.suggestion(name));
            }
            rows.forEach(row -> keys.add(row.name()));
        }
        return row -> keys.contains(row.name());
    }

    /** The lines that list the {@code changes} which a command has left out; {@code hasStoredRest} if it has made all others. */
    static List<String> report(List<String> changes, boolean hasStoredRest) {
        List<String> lines = new ArrayList<>();
        lines.add("grades that would change, and stay as they are: " + changes.size());
        lines.addAll(changes);
        if (!hasStoredRest) {
            lines.add("The other changes depend on these, so no grade has changed.");
        }
        lines.add("To accept them, repeat this command with " + NAME + ", or with " + NAME
                + "=ID,ID for some. Nothing is graded twice.");
        return lines;
    }
}
