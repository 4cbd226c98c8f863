// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.table.GradeTable;
import io.multiraft.grader.classroom.table.GradingRules;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The rules by which points become grades. */
final class RulesOptions {
    @Option(names = "--rules", paramLabel = "FILE")
    private Path file;

    /** The grades of the class in {@code results}. */
    GradeTable table(ResultFolder results) {
        Path chosen = file == null ? results.rulesFile() : file;
        return GradeTable.of(
                results, file != null || Files.exists(chosen) ? GradingRules.read(chosen) : GradingRules.NONE);
    }
}
