// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradeTable.Row;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The option with which an instructor lets held grades change. */
final class AcceptOption {
    static final String NAME = "--accept-changes";

    @Option(names = NAME, paramLabel = "WHO", arity = "0..1", fallbackValue = "")
    private String who;

    boolean isUsed() {
        return who != null;
    }

    /** The rows of {@code table} that the option names. A team is one of the assignment {@code lab}. */
    Predicate<Row> namedIn(GradeTable table, String lab) {
        Set<String> keys = new HashSet<>();
        for (String name : Splitter.on(',').trimResults().omitEmptyStrings().split(Strings.nullToEmpty(who))) {
            List<Row> rows = table.named(name, lab);
            if (rows.isEmpty()) {
                throw new IllegalArgumentException(NAME + ": " + table.noSuch(name));
            }
            rows.forEach(row -> keys.add(row.name()));
        }
        return row -> keys.contains(row.name());
    }

    /** The rows whose changes are accepted. A team has one upload, so a change for one member is accepted for all. */
    Predicate<Row> acceptedIn(GradeTable table, String lab) {
        if (Strings.isNullOrEmpty(who)) {
            return row -> isUsed();
        }
        Predicate<Row> isNamed = namedIn(table, lab);
        Function<Row, Optional<String>> teamOf =
                row -> Optional.ofNullable(row.standing(lab).choice()).map(Choice::team);
        List<Optional<String>> teams =
                table.rows().stream().filter(isNamed).map(teamOf).toList();
        return isNamed.or(row -> teamOf.apply(row).isPresent() && teams.contains(teamOf.apply(row)));
    }
}
