// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradingRules;
import io.multiraft.grader.classroom.table.OutdatedWork;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.LabHome;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The rules by which points become grades. */
final class RulesOptions {
    @Option(names = "--rules", paramLabel = "FILE")
    private Path file;

    /** The chosen rules, or else those in {@code results}. */
    GradingRules rules(ResultFolder results) {
        return file == null ? stored(results) : read(file, results);
    }

    /** The file of {@code --rules}; null if there is none. */
    Path file() {
        return file;
    }

    static GradingRules stored(ResultFolder results) {
        return Files.exists(results.rulesFile()) ? read(results.rulesFile(), results) : GradingRules.NONE;
    }

    private static GradingRules read(Path file, ResultFolder results) {
        return GradingRules.read(file, results.assignmentNames(Course.of(LabHome.path())));
    }

    /** The grades of the class in {@code results}. */
    GradeTable table(ResultFolder results) {
        GradeTable table = GradeTable.of(results.readGraded(), rules(results), Course.of(LabHome.path()));
        return OutdatedWork.addedTo(table, LabHome.path(), results);
    }
}
