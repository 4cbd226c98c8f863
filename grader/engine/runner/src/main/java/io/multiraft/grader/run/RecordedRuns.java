// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Repeats runs with probes. The run without probes decides what has happened, so a recording must agree with it. */
final class RecordedRuns {
    private RecordedRuns() {}

    /** Executes {@code request}. If it does not end like {@code original}, executes it again without probes. */
    static RunOutcome repeat(Workers workers, RunRequest.TracedRun request, RunOutcome original) {
        return confirm(workers, request, workers.execute(request), original);
    }

    private static RunOutcome confirm(
            Workers workers, RunRequest.TracedRun request, RunOutcome outcome, RunOutcome original) {
        return isSame(outcome, original)
                ? outcome
                : workers.execute(request.as(CodeRequest.Attempt.AFTER_FAILED_RECORDING));
    }

    private static boolean isSame(RunOutcome outcome, RunOutcome original) {
        return outcome.status() == original.status()
                && outcome.property() == original.property()
                && eventsOf(outcome).equals(eventsOf(original));
    }

    /** {@code original} with the first wrong action and the evidence of its {@code repetition}, if both have ended alike. */
    static RunOutcome.FailedInRun withMistakeOf(RunOutcome repetition, RunOutcome.FailedInRun original) {
        if (!isSame(repetition, original)) {
            return original;
        }
        RunOutcome.LastRun repeated = repetition.lastRun().orElseThrow();
        // a repetition of the shrunk input alone does not find out which values matter
        List<Text> story = Stream.concat(
                        repeated.transcript().stream().filter(line -> !Story.isRemark(line)),
                        original.run().transcript().stream().filter(Story::isRemark))
                .toList();
        return original.with(original.run().with(story, repeated.evidence())).with(repetition.firstMistake());
    }

    /** Executes a run whose outcome is not known yet. An endless loop is stopped in a second execution. */
    static RunOutcome replay(Workers workers, RunRequest.TracedRun request) {
        RunOutcome outcome = workers.execute(request);
        if (request.code().source() == ShownSource.NONE || outcome.hasPassed()) {
            return outcome;
        }
        if (outcome instanceof RunOutcome.FailedOutsideRun failed && failed.endlessRun() != null) {
            workers.execute(request.as(CodeRequest.Attempt.AFTER_ENDLESS_LOOP));
            return outcome;
        }
        // probes can cause no violation of the protocol, but they need memory and room on the stack
        boolean isSuspect = outcome.property() == Property.CRASH || outcome instanceof RunOutcome.GraderError;
        return isSuspect
                ? confirm(
                        workers,
                        request,
                        outcome,
                        workers.execute(new RunRequest.SingleRun(request.test(), request.classes(), request.input())))
                : outcome;
    }

    private static Optional<Long> eventsOf(RunOutcome outcome) {
        return outcome.lastRun().map(RunOutcome.LastRun::events);
    }
}
