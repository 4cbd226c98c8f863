// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.report.GradeReport;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In labs 2 and 3, the page opens where a wrong state was stored, unless the code that reads it is at fault. */
@Tag("release")
class StoredStateMistakeTest {
    private static final Map<String, String> TESTS = Map.ofEntries(
            Map.entry("2A", "aStoreExecutesEachOperation"),
            Map.entry("2C", "aServerHasTheRightStateAfterEveryOrderOfRestartsAndSnapshots"),
            Map.entry("restart", "theStateSurvivesAnyRestart"),
            Map.entry("count", "theFirstCommandFixesTheNumberOfBuckets"),
            Map.entry("3B", "eachCommandHasTheRightEffectAndReplyInEveryOrder"),
            Map.entry("3C", "allVersionsAreRightAfterEveryOrderOfCommandsRestartsAndSnapshots"));

    @TempDir
    private Path home;

    private PlantedBug plant(String test, String type, String correct, String wrong) {
        return new PlantedBug(home, TESTS.get(test), type, correct, wrong).analyse(ReportBudget.PRIMARY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2A | Store | state.delete.key.; | '' | Store.delete |
            restart | AppliedState | storage.write[^;]*progress..; | '' | AppliedState.markApplied | kv-spec.not-saved
            2C | AppliedState | StateMachine.KEYSPACE, SESSION | "own", SESSION | Sessions.recordReply | kv-spec.other-keyspace
            2C | AppliedState | load..; | $0 try (var all = sessions(0, ByteString.EMPTY)) { if (all.hasNext()) storage.write(Durability.RELAXED, WriteBatch.builder().delete(StateMachine.KEYSPACE, APPLIED_KEY).build()); } | AppliedState.replaceWith | kv-spec.not-installed
            count | ConfigHistory | (?s)commandBuckets > 0(.*?void add[^{]*.) | commandBuckets != nBuckets $1 state.put(BUCKET_COUNT_KEY, Keys.ofLong(nBuckets)); | ConfigHistory.checkBucketCount | config.count-not-stored
            3B | ConfigRules | \\w+.set\\([^;]*; | '' | ConfigRules.move |
            3C | ConfigHistory | state.put.versionKey[^;]*;[^;]*; | '' | ConfigApplication.execute | config.version-not-stored
            3C | ConfigHistory | state.put.LATEST[^;]*; | $0 state.delete(versionKey(config.version() - 1)); | ConfigHistory.add | config.old-version-damaged
            """)
    void theWriteComesBeforeTheRead(
            String test, String type, String correct, String wrong, String method, String kind) {
        PlantedBug bug = plant(test, type, correct, wrong);
        GradeReport.Failure full = bug.failure;

        assertThat(bug.openMethods()).as(full.message()).contains(method);
        assertThat(full.firstMistake().map(mistake -> mistake.facts().key())).isEqualTo(Optional.ofNullable(kind));
        assertThat(bug.analyseBriefly().failure.mistake()).isEqualTo(full.mistake());
    }

    @Test
    void aSnapshotThatLacksRecordsIsShownWhereItIsTaken() {
        String withoutSessions = """
                var copy = new io.multiraft.storage.MemoryStorage(io.multiraft.storage.MemoryStorage.Image.EMPTY);
                try (var records = context.storage().scan(KEYSPACE, ByteString.EMPTY, ByteString.copyFromUtf8("s"))) {
                    records.forEachRemaining(each -> copy.write(
                            io.multiraft.storage.Durability.RELAXED,
                            io.multiraft.storage.WriteBatch.put(KEYSPACE, each.key(), each.value())));
                }
                return new Snapshot(state.appliedIndex(), copy.view());
                """;
        PlantedBug bug = plant("2C", "Replica", "return new Snapshot[^;]*;", withoutSessions);

        assertThat(bug.failure.mistake().kind()).isEqualTo("kv-spec.incomplete-snapshot");
        assertThat(bug.openMethods()).contains("Replica.snapshot");
    }

    @Test
    void aRestoredIndexIsReportedAsWhatTheServerReturns() {
        PlantedBug bug = plant("restart", "AppliedState", "ofLong.appliedIndex.", "ofLong(0)");

        assertThat(bug.reportInOneLine())
                .contains("Its method appliedIndex returns 0.", "At the applied index 0 of n", ", the key \"");
    }

    @Test
    void thePageAndTheReportShowTheWrongCall() {
        PlantedBug bug = plant(
                "3C", "ConfigHistory", "state.put.LATEST[^;]*;", "$0 state.delete(versionKey(config.version() - 1));");

        assertThat(bug.mainLine()).containsPattern("state.(put|delete)");
        assertThat(bug.report())
                .contains("The first wrong action is in call "
                        + bug.failure.mistake().event() + " of the test.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2A | Store | .setValue.value. | ''
            restart | AppliedState | appliedIndex = progress[^;]*; | ''
            3C | ConfigHistory | return find.version, state. | return find(0, state)
            """)
    void aCorrectWriteIsNotBlamedForAWrongRead(String test, String type, String correct, String wrong) {
        PlantedBug bug = plant(test, type, correct, wrong);

        assertThat(bug.failure.mistake()).isNull();
        assertThat(bug.timeline.path("story").hasNonNull("mistake")).isFalse();
    }
}
