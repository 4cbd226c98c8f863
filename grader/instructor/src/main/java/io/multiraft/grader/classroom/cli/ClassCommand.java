// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import picocli.CommandLine.Command;

/** Grades a class and evaluates the results. */
@Command(
        name = "class",
        mixinStandardHelpOptions = true,
        subcommands = {
            ClassGradeCommand.class,
            ClassTableCommand.class,
            ClassFeedbackCommand.class,
            ClassRegradeCommand.class,
            ClassExportCommand.class,
            ClassSimilarCommand.class,
            ClassMergeCommand.class
        })
public final class ClassCommand {}
