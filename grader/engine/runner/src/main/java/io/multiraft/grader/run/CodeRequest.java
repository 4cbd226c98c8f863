// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.code.GivenCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.ProbedCode;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;

/**
 * Which lines a traced run records.
 *
 * @param event the number of the event whose code is wanted; {@link #MARKED_EVENTS} for those of the finding
 * @param repository the folder whose skeleton tells which code is given
 * @param showsTask whether the page of a failed check opens at its task. In a hunt, that would give away the bug
 */
public record CodeRequest(ShownSource source, long event, Attempt attempt, String repository, boolean showsTask) {
    public static final long MARKED_EVENTS = Long.MAX_VALUE;

    /** No lines. */
    public static final CodeRequest NONE = of(ShownSource.NONE, MARKED_EVENTS, Purpose.PRACTICE);

    /** What earlier executions of the run have shown. */
    public enum Attempt {
        FIRST,
        /** An event does not end, so its loop must be stopped. */
        AFTER_ENDLESS_LOOP,
        /** The run does not work with probes. It runs without them, and its page says so. */
        AFTER_FAILED_RECORDING
    }

    public static CodeRequest of(ShownSource source, long event, Purpose purpose) {
        return new CodeRequest(
                source,
                event,
                Attempt.FIRST,
                LabHome.repositoryOf(LabHome.path()).toString(),
                purpose.namesPlaces());
    }

    /** The same request for another attempt. */
    public CodeRequest as(Attempt other) {
        return new CodeRequest(source, event, other, repository, showsTask);
    }

    public GivenCode given() {
        return GivenCode.of(Path.of(repository));
    }

    /** A recorder for one execution of {@code code}. */
    public CallRecorder newRecorder(ProbedCode code) {
        return new CallRecorder(code.table(), /* stopsLoops= */ attempt == Attempt.AFTER_ENDLESS_LOOP);
    }

    /** The code to run in place of {@code original}. */
    ProbedCode load(Implementations original) {
        return attempt == Attempt.AFTER_FAILED_RECORDING
                ? ProbedCode.unavailable(original, Text.of("code.recording-failed"))
                : ProbedCode.of(original, source);
    }
}
