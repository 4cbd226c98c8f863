// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.PatchRunner;
import io.multiraft.grader.mutants.TaskEvaluation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A reader who does what the book prints fails the check of a task, and is told why. */
@Tag("release")
class BookMutantsTest {
    @AutoClose
    private static final PatchRunner RUNNER = new PatchRunner(HOME, 1, 0, 1);

    private static final TaskEvaluation EVALUATION = new TaskEvaluation(HOME, RUNNER);

    @ParameterizedTest
    @CsvSource({
        "kl-07-request-matched-by-index-only, 2Atask5, index-only",
        "cl-60-sequence-begins-at-zero, 2Btask2, number-not-sent",
        "cl-28-sequence-reused, 2Btask2, only-successes",
        "cl-30-gives-up-on-not-leader, 2Btask3, error-to-caller",
        "rp-13-applied-entries-replayed, 1Ctask2, last-applied",
        "cs-31-future-version-is-latest, 3Btask1, future-version",
        "cs-39-join-never-rebalances, 3Btask2, no-rebalancing",
        "sb-52-poll-stops-after-failed-proposal, 4Atask1, poll-ends",
        "sb-01-wrong-group-replies-ok, 4Atask3, ignored-put",
        "book-decimal-keys, 4Atask4, keys",
        "book-number-not-sent, 4Atask6, number-not-sent",
        "book-counts-only-successes, 4Atask6, only-successes",
        "sc-10-gives-up-without-owner, 4Atask6, error-to-caller",
        "sc-06-gives-up-on-wrong-group, 4Atask7, error-to-caller",
        "sm-04-skips-configs, 4Btask1, latest",
        "sm-22-last-owner-forgotten, 4Btask5, last-config"
    })
    void eachFailureOfTheCheckExplainsTheBooksCode(String mutant, String taskName, String note)
            throws BadPatchException {
        LabTask task = LabTask.named(taskName).orElseThrow();
        CompiledLayers classes =
                RUNNER.compile(entry(mutant), PatchFile.read(entry(mutant).file(), PatchFile.Kind.MUTANT));
        List<String> notes = new ArrayList<>();
        for (TestCase test : RunFixture.CATALOGUE.checkOf(task)) {
            if (RUNNER.run(test, 0, test.runs(), classes) instanceof RunOutcome.Failure failure) {
                notes.add(Hints.aboutBook(failure.finding(), task.step(), test.name())
                        .map(Hint::id)
                        .orElse(failure.finding().kind()));
            }
        }
        assertThat(notes).containsOnly("book-" + task.step().lab() + "." + note);
    }

    /** A sample of the job "tasks" of the release check. */
    @ParameterizedTest
    @CsvSource({
        "cs-39-join-never-rebalances, KILLED, 3Btask2",
        "book-decimal-keys, KILLED, 4Atask4",
        "sm-04-skips-configs, KILLED, 4Btask1",
        "book-counts-only-successes, SEVERAL_TASKS, ''",
        "sc-10-gives-up-without-owner, SURVIVED, 4Atask5"
    })
    void aMutantMeetsOnlyTheCheckOfItsTaskWhileTheLaterOnesAreGaps(
            String mutant, TaskEvaluation.Status status, String task) {
        TaskEvaluation.Result result = EVALUATION.evaluate(entry(mutant));

        assertThat(result.status()).isEqualTo(status);
        assertThat(result.task()).isEqualTo(task);
    }

    private static PatchRepository.Entry entry(String id) {
        return PatchRepository.mutants(HOME).select(List.of(id)).get(0);
    }
}
