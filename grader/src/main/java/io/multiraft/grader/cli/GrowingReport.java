// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.grading.GradedWork;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.run.ProgressLine;
import java.io.PrintWriter;
import java.util.Optional;

/** Prints the parts of a report while its grading runs, with a line of progress below them. */
final class GrowingReport extends ProgressLine {
    private final GradedWork work;
    private final TextReport text;
    private final Optional<ProgressFile> saved;
    private boolean hasFoundFailure;

    /** The first failure is {@code saved} before it is printed, because the reader may then end the grading. */
    GrowingReport(PrintWriter err, GradedWork work, TextReport text, Optional<ProgressFile> saved) {
        super(err);
        this.work = work;
        this.text = text;
        this.saved = saved;
    }

    @Override
    public void foundFirstFailure(GradeReport ofTest, ImplementationChoice code) {
        hasFoundFailure = true;
        saved.ifPresent(file -> file.recordFailure(ofTest, code));
        clear();
        text.printFirstFailure(ofTest);
    }

    @Override
    public void finishedStep(GradeReport ofStep) {
        clear();
        text.printSteps(work.withBonus(ofStep));
    }

    boolean hasFoundFailure() {
        return hasFoundFailure;
    }
}
