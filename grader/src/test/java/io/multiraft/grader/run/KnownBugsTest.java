// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.PatchRunner;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Random schedules find well-known bugs of Raft early, without the help of the tests that were written for them. */
@Tag("ci")
class KnownBugsTest {
    private static final int SCHEDULES = 60;

    @AutoClose
    private static final PatchRunner RUNNER = new PatchRunner(HOME, 1, 0, 1);

    @ParameterizedTest
    @CsvSource({
        "re-16-majority-even-only, electionsUnderRandomFaults",
        "re-02-vote-no-uptodate-check, replicationUnderRandomFaults",
        "rr-01-commit-old-term-by-counting, replicationUnderRandomFaults",
        "rr-03-follower-commit-min-loglen, replicationUnderRandomFaults",
        "rr-11-truncate-on-any-ae, replicationUnderRandomFaults",
        "rp-01-votedfor-not-persisted, persistenceUnderRandomFaults",
        "rs-06-log-reset-not-persisted, compactionUnderRandomFaults"
    })
    void aFewSchedulesViolateTheExpectedProperty(String id, String test) throws BadPatchException {
        PatchRepository.Entry mutant =
                PatchRepository.mutants(HOME).select(List.of(id)).getFirst();
        PatchFile patch = PatchFile.read(mutant.file(), PatchFile.Kind.MUTANT);

        RunOutcome outcome = RUNNER.run(RunFixture.test(test), 0, SCHEDULES, RUNNER.compile(mutant, patch));

        assertThat(outcome.property()).as(outcome.message()).isIn(patch.expected());
    }
}
