// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.report.GradeReport;

/** Receives the progress of a grading. Several threads call it, but never at the same time. */
@FunctionalInterface
public interface GradingProgress {
    /** Ignores the progress. */
    GradingProgress NONE = (completed, total, events) -> {};

    /**
     * {@code completed} of {@code total} runs have ended or are not needed. {@code events} is the number of
     * simulated events so far.
     */
    void advanced(long completed, long total, long events);

    /**
     * {@code test} has failed. The final report may describe a different
     * failure of this test, if a run with a lower number also fails.
     */
    default void failed(TestCase test, Finding finding) {}

    /**
     * The failure to fix first is certain, and has been analysed. This happens at most once, and not if only verdicts
     * are requested.
     *
     * @param ofTest has only the failed test, and the notes so far
     * @param code what a later command must request to repeat it
     */
    default void foundFirstFailure(GradeReport ofTest, ImplementationChoice code) {}

    /** A step has its result. {@code ofStep} has only this step, and the notes so far. */
    default void finishedStep(GradeReport ofStep) {}

    /** The student's code of this earlier lab is graded first, which can take a minute. */
    default void gradingEarlierLab(String lab) {}
}
