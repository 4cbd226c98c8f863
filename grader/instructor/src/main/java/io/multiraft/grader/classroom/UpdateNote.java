// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.text.Text;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells a student that tests which the code does not pass now had passed with another version of the grader. */
public final class UpdateNote {
    private UpdateNote() {}

    /** The note for a {@code result} that counts in {@code results}; empty if there is no such test. It names no test. */
    public static Optional<Text> of(ResultFolder results, SubmissionResult result) {
        if (result.status() != SubmissionResult.Status.GRADED) {
            return Optional.empty();
        }
        Set<String> passedBefore = Stream.concat(
                        result.earlier().stream(), results.copies(result.lab()).replaced(result.submission()).stream())
                .filter(old -> old.report() != null && result.code().equals(old.code()))
                .filter(old -> old.isOfAnotherGrader(result.settings().grader()))
                .flatMap(old -> old.report().allTests())
                .filter(UpdateNote::hasPassed)
                .map(GradeReport.Test::name)
                .collect(Collectors.toSet());
        long count = result.report()
                .allTests()
                .filter(test -> !hasPassed(test) && passedBefore.contains(test.name()))
                .count();
        return count == 0 ? Optional.empty() : Optional.of(Text.of("feedback.passed-with-other-grader", count));
    }

    private static boolean hasPassed(GradeReport.Test test) {
        return test.status() == GradeReport.Status.PASSED;
    }
}
