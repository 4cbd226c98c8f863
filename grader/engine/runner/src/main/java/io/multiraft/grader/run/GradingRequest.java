// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.report.Purpose;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link Grading} grades, and why.
 *
 * @param home root of the repository, or the folder of a bug hunt
 * @param code layers that it names individually are never replaced by the reference
 * @param isolation the sandbox that starts the processes for the code under test. If it is present, the code is judged
 *     in this process. If it is empty, the process that runs the code also judges it
 * @param jobs the maximum number of runs at a time
 * @param pages where the files of failures go
 * @param skipsBrokenLabs whether a lab that is missing or does not compile costs only its own points, instead of ending
 *     the grading
 */
public record GradingRequest(
        Path home,
        Purpose purpose,
        ImplementationChoice code,
        Selection selection,
        RunSeeds seeds,
        Optional<Sandbox> isolation,
        int jobs,
        Detail detail,
        FailurePages pages,
        boolean skipsBrokenLabs) {

    /** How much work goes into the description of a failure. */
    public enum Detail {
        /** Failures are reported as they have occurred. */
        VERDICT,

        /** The failure that should be fixed first also gets its first wrong action. This takes one more run. */
        FIRST_MISTAKE,

        /**
         * The failure that should be fixed first is shrunk, and gets a trace, a page and its faulty layer. The others get
         * these when their page is asked for.
         */
        FIRST_FAILURE,
        /** Each failure is analysed at once. */
        FULL;

        boolean writesPages() {
            return this == FIRST_FAILURE || this == FULL;
        }
    }

    /** Asks for the verdicts on {@code selection}, with the seed that students use, all processors and no isolation. */
    public static GradingRequest of(Path home, Purpose purpose, ImplementationChoice code, Selection selection) {
        return new GradingRequest(
                home,
                purpose,
                code,
                selection,
                RunSeeds.from(1),
                Optional.empty(),
                Runtime.getRuntime().availableProcessors(),
                Detail.VERDICT,
                FailurePages.of(home),
                /* skipsBrokenLabs= */ false);
    }

    /** The same request with other seeds. */
    public GradingRequest with(RunSeeds other) {
        return new GradingRequest(
                home, purpose, code, selection, other, isolation, jobs, detail, pages, skipsBrokenLabs);
    }

    /** The same request with another level of detail. */
    public GradingRequest with(Detail other) {
        return new GradingRequest(
                home, purpose, code, selection, seeds, isolation, jobs, other, pages, skipsBrokenLabs);
    }

    /** The same request with another place for the files of failures. */
    public GradingRequest with(FailurePages other) {
        return new GradingRequest(
                home, purpose, code, selection, seeds, isolation, jobs, detail, other, skipsBrokenLabs);
    }

    /** The same request, executed with this isolation and this number of jobs. */
    public GradingRequest runWith(Optional<Sandbox> sandbox, int atATime) {
        return new GradingRequest(
                home, purpose, code, selection, seeds, sandbox, atATime, detail, pages, skipsBrokenLabs);
    }

    /** The same request, in which a lab that is missing or does not compile costs only its own points. */
    public GradingRequest skippingBrokenLabs() {
        return new GradingRequest(
                home, purpose, code, selection, seeds, isolation, jobs, detail, pages, /* skipsBrokenLabs= */ true);
    }

    /** The request that finds out whether a student's earlier lab is correct enough to build on. */
    GradingRequest forEarlierLab(ImplementationChoice ofLab, List<TestCase> tests) {
        return of(home, purpose, ofLab, Selection.of(tests))
                .with(earlierLabSeeds())
                .runWith(isolation, jobs);
    }

    /**
     * The seeds with which earlier labs are graded. Seeds that students know are replaced by fixed ones, so that all
     * such gradings share one cached result. Secret seeds are kept.
     */
    RunSeeds earlierLabSeeds() {
        return seeds.isSecret() ? seeds : RunSeeds.from(1);
    }

    /**
     * The code that commands in the report should name. The report of a submission goes to its student, who knows this code
     * as {@code mine}. A report with pages stays with the person who has graded it.
     */
    ImplementationChoice codeOfReader() {
        return purpose == Purpose.SUBMISSION && !detail.writesPages() ? ImplementationChoice.all("mine") : code;
    }

    /** The {@link #pages}, unless this grading leaves them as they are. */
    Optional<FailurePages> pagesIfWritten() {
        return Optional.of(pages).filter(any -> detail.writesPages());
    }

    /** A compiler for the code under test, which is isolated if the grading is. */
    LayerCompiler newCompiler() {
        return isolation
                .map(sandbox -> new LayerCompiler(home, new SubmissionCompiler(sandbox)))
                .orElseGet(() -> new LayerCompiler(home));
    }
}
