// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import picocli.CommandLine.Command;

/** Grades a class and evaluates the results. */
@Command(
        name = "class",
        headerHeading = "Example: ./lab class grade lab1 submissions%n%n",
        description = "Grade all submissions of a class, and evaluate the results.",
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
