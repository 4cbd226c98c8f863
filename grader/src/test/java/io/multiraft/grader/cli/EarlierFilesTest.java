// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.progress.LastFailure;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.run.StoredSchedule;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.sim.Effect;
import io.multiraft.grader.sim.Fault;
import io.multiraft.grader.submission.DownloadArchive;
import io.multiraft.grader.testing.Releases;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Saved failures, histories and progress, as each release has written them into the folder {@code .lab}. */
class EarlierFilesTest {
    private static final String RELEASES = "io.multiraft.grader.testing.Releases#all";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"ebe42e8", "e960de5e"})
    @Tag("ci")
    void theSavedFailuresOfTheFirstAndTheLatestReleaseAreReplayed(String release) throws IOException {
        savedFailuresAreReplayed(release);
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    @Tag("release")
    void savedFailuresAreReplayed(String release) throws IOException {
        List<Path> schedules = schedulesOf(release);
        assertThat(schedules).isNotEmpty();
        for (Path schedule : schedules) {
            lab("replay --impl reference", schedule.toString()).expect(ExitCode.OK);
        }
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void savedFailuresAreRead(String release) throws IOException {
        assertThat(schedulesOf(release))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(new TestCatalogue()
                                .select(List.of(StoredSchedule.read(file).test())))
                        .hasSize(1));
    }

    /** The files that describe the code of a failure stay next to them. */
    private List<Path> schedulesOf(String release) throws IOException {
        return FileAccess.filesIn(Releases.unpack(release, "saved", folder).resolve(".lab/failures")).stream()
                .filter(file -> !file.toString().matches(".*\\.(code|tested)\\.json"))
                .toList();
    }

    @Test
    void faultsOfTheFirstReleaseKeepTheirMeaning() throws IOException {
        Path file = Files.writeString(folder.resolve("old.schedule.json"), """
                {"format": 1, "test": "t", "schedule": {"seed": 1, "nodes": 3, "workload": {"insistent": 1}, "faults": [
                  {"type": "when", "atMicros": 1, "forMicros": 2, "predicate": "voted", "skip": 3, "then":
                    {"type": "duplicate", "atMicros": 4, "forMicros": 5, "from": ["n1"], "to": ["n2"], "method": "m",
                     "replies": true, "count": 6, "delayMicros": 7}}]}}
                """);
        StoredSchedule stored = StoredSchedule.read(file);
        Fault duplicate = new Fault(4, 5, new Effect.Delay(List.of("n1"), List.of("n2"), "m", true, 6, 7, true));
        assertThat(stored.schedule().faults()).containsExactly(new Fault(1, 2, new Effect.When("voted", 3, duplicate)));
        assertThat(stored.schedule().workload("retryCommands")).isEqualTo(1);
    }

    /** Student 1004 has used {@code Config.NOBODY}, which 1.8.0 still translated, and has a failed test. */
    @Test
    @Tag("ci")
    void storedCodeThatNoLongerCompilesKeepsItsGradeAndGetsFeedback() {
        DownloadArchive.unpack(SampleFiles.fixture("80ccaa6e.zip"), folder);
        lab("class feedback --jobs=1", "--results=" + folder.resolve("results")).expect(ExitCode.OK);
        assertThat(FileAccess.filesIn(folder.resolve("results/feedback")))
                .filteredOn(page -> page.toString().contains("1004"))
                .anySatisfy(page -> assertThat(page).content().contains("16", "CONFIG_MINIMAL_MOVES"));
    }

    @Test
    void aFailureOfANewerFormatIsRefused() throws IOException {
        Path file = Files.writeString(folder.resolve("new.schedule.json"), "{\"format\": 2}");
        assertThat(lab("replay", file.toString()).errorLine(2)).contains("was saved by a newer version");
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void aRecordedHistoryGetsTheSameVerdict(String release) throws IOException {
        Path run = Releases.unpack(release, "saved", folder).resolve(".lab/live");
        LabCommand check = LabCommand.run("check", run.toString());
        assertThat(check.out()).contains("Illegal", "1 of 1 verdicts are as expected");
        assertThat(check.err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "15bfc1c8",
                "2123a002",
                "3f004ec4",
                "a337116f",
                "dc320376",
                "59b75270",
                "21ccc952",
                "a3c0665c",
                "80ccaa6e",
                "45dd279d",
                "e960de5e"
            })
    void progressIsKept(String release) throws IOException {
        ProgressFile progress = new ProgressFile(Releases.unpack(release, "saved", folder));
        LastFailure failure = progress.lastFailure().orElseThrow();
        assertThat(failure.property()).isIn(Property.ELECTION_SAFETY, Property.VOTE_ONCE);
        assertThat(new TestCatalogue().select(List.of(failure.test()))).hasSize(1);
        assertThat(folder.resolve("saved").resolve(failure.schedule())).exists();
    }
}
