// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import io.multiraft.grader.classroom.CodeGrader;
import io.multiraft.grader.classroom.ProcessGrader;
import io.multiraft.grader.launcher.LabHome;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/** Grades a class and evaluates the results. */
@Command(
        name = "class",
        mixinStandardHelpOptions = true,
        subcommands = {
            ClassGradeCommand.class,
            ClassTableCommand.class,
            ClassExplainCommand.class,
            ClassFeedbackCommand.class,
            ClassHuntCommand.class,
            ClassRegradeCommand.class,
            ClassExportCommand.class,
            ClassSimilarCommand.class,
            ClassMergeCommand.class
        })
public final class ClassCommand {
    private final Function<String, CodeGrader> graders;
    private final Supplier<Instant> clock;

    /** Grades in other processes. */
    public ClassCommand() {
        this(lab -> ProcessGrader.of(LabHome.path(), lab), Instant::now);
    }

    /** {@code graders} returns the grader of a lab, and {@code clock} the time of an import. */
    public ClassCommand(Function<String, CodeGrader> graders, Supplier<Instant> clock) {
        this.clock = clock;
        this.graders = graders;
    }

    Instant now() {
        return clock.get();
    }

    CodeGrader grader(String lab) {
        return graders.apply(lab);
    }
}
