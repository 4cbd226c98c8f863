// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.report.Purpose;
import java.io.File;
import java.nio.file.Path;
import java.util.List;

/**
 * What is needed to write the page of a failure that a grading has not analysed. Students fix one bug at a time, so most
 * of these pages are never opened.
 *
 * @param seed that of the grading
 * @param runs the number of runs that the test had
 */
public record PostponedPage(String test, ImplementationChoice code, long seed, long runs) {
    private static final String SUFFIX = "-postponed.json";

    static PostponedPage of(TestCase test, GradingRequest request) {
        return new PostponedPage(test.name(), request.code(), request.seeds().base(), test.runs());
    }

    void store(FailurePages pages) {
        Json.write(pages.folder().resolve(test + SUFFIX), this);
    }

    /** Grades the first test again whose name begins with {@code prefix}, and whose page is postponed. */
    public static void write(Path home, String prefix) {
        FailurePages.of(home)
                .files(prefix)
                .filter(file -> file.getName().endsWith(SUFFIX))
                .map(File::toPath)
                .sorted()
                .findFirst()
                .ifPresent(file -> Json.read(file, PostponedPage.class).write(home));
    }

    private void write(Path home) {
        Selection selection =
                Selection.of(new TestCatalogue().select(List.of(test))).withRandomRuns(runs);
        Grading.execute(
                GradingRequest.of(home, Purpose.of(home), code, selection)
                        .with(RunSeeds.from(seed))
                        .with(GradingRequest.Detail.FULL),
                GradingProgress.NONE);
    }
}
