// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.campaign;

import static io.multiraft.grader.testing.SampleFiles.HOME;
import static io.multiraft.grader.testing.SampleFiles.filesIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.raft.RaftFactory;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds well-known bugs to the reference solution, one at a time. At least one of 60 random schedules must find the bug,
 * and the grader must report the right property.
 */
class KnownBugsTest {
    private static final String PACKAGE = "io.multiraft.solutions.lab1";
    private static final int SCHEDULES = 60;

    @TempDir
    private Path folder;

    @Test
    @Tag("release")
    void theReferenceViolatesNothing() {
        for (RaftProfile profile : RaftProfile.values()) {
            assertThat(firstViolation(profile, referenceWithBug("Quorum.java", "", "")))
                    .isEmpty();
        }
    }

    @Test
    void committingEntriesOfOlderTermsByCountingReplicasIsDetected() {
        RaftFactory bug = referenceWithBug(
                "RaftNode.java", "index > commitIndex && log.term(index) == currentTerm", "index > commitIndex");
        assertViolates(RaftProfile.REPLICATION, bug, EnumSet.of(Property.LEADER_COMPLETENESS));
    }

    @Test
    void forgettingTheVoteInACrashIsDetected() {
        RaftFactory bug = referenceWithBug(
                "PersistentState.java",
                "candidate -> batch.put(KEYSPACE, VOTED_FOR, Keys.ofText(candidate.text()))",
                "candidate -> batch.delete(KEYSPACE, VOTED_FOR)");
        assertViolates(RaftProfile.PERSISTENCE, bug, EnumSet.of(Property.DURABILITY, Property.VOTE_ONCE));
    }

    @Test
    void truncatingTheLogAtEveryRequestIsDetected() {
        RaftFactory bug = referenceWithBug(
                "RaftNode.java",
                "storeEntries(prevLogIndex, request.getEntriesList());",
                "if (prevLogIndex >= log.compactedIndex() && prevLogIndex < log.lastIndex()) {"
                        + " log.truncateFrom(prevLogIndex + 1); persistent.truncateFrom(prevLogIndex + 1); }"
                        + " storeEntries(prevLogIndex, request.getEntriesList());");
        assertViolates(RaftProfile.REPLICATION, bug, EnumSet.of(Property.DURABILITY));
    }

    @Test
    void votingForOutdatedLogsIsDetected() {
        RaftFactory bug = referenceWithBug(
                "RaftNode.java", "if (!isUpToDate(request.getLastLogIndex(), request.getLastLogTerm()))", "if (false)");
        assertViolates(RaftProfile.REPLICATION, bug, EnumSet.of(Property.LEADER_COMPLETENESS));
    }

    @Test
    void countingHalfOfAnEvenGroupAsAMajorityIsDetected() {
        RaftFactory bug = referenceWithBug("Quorum.java", "return members / 2 + 1;", "return (members + 1) / 2;");
        assertViolates(RaftProfile.ELECTION, bug, EnumSet.of(Property.ELECTION_SAFETY));
    }

    @Test
    void committingEntriesAfterTheLastNewOneIsDetected() {
        RaftFactory bug = referenceWithBug(
                "RaftNode.java",
                "Math.min(request.getLeaderCommit(), prevLogIndex + request.getEntriesCount())",
                "Math.min(request.getLeaderCommit(), log.lastIndex())");
        assertViolates(RaftProfile.REPLICATION, bug, EnumSet.of(Property.STATE_MACHINE_SAFETY));
    }

    @Test
    void aWrongPrevLogTermIsReportedAsAMistakeOfTheLeader() {
        RaftFactory bug = referenceWithBug(
                "RaftNode.java", ".setPrevLogTerm(log.term(prevLogIndex))", ".setPrevLogTerm(log.lastTerm())");
        assertThat(firstViolation(RaftProfile.REPLICATION, bug).orElseThrow())
                .hasMessageMatching("n(\\d), the leader of term \\d+, sent AppendEntries with prevLogIndex .*"
                        + " So n(?!\\1)\\d had to reject the request\\.");
    }

    @Test
    void aCandidateThatKeepsTheTermOfItsLeaderIsReportedImmediately() {
        RaftFactory bug = referenceWithBug(
                "RaftNode.java", "currentTerm++;", "if (currentTerm == 0 || votedFor.isPresent()) { currentTerm++; }");
        Violation violation = firstViolation(RaftProfile.ELECTION, bug).orElseThrow();
        assertThat(violation.property()).isEqualTo(Property.PROTOCOL);
        assertThat(violation)
                .hasMessageMatching("n\\d requests votes in term (\\d+), but it has already replied to .*");
    }

    private static void assertViolates(RaftProfile profile, RaftFactory bug, Set<Property> expected) {
        Optional<Violation> violation = firstViolation(profile, bug);
        assertThat(violation).as("a violation in %d schedules", SCHEDULES).isPresent();
        assertThat(expected).contains(violation.get().property());
    }

    private static Optional<Violation> firstViolation(RaftProfile profile, RaftFactory factory) {
        RaftSchedules schedules = new RaftSchedules(profile);
        for (int i = 0; i < SCHEDULES; i++) {
            try {
                new RaftRun(schedules.scheduleFor(SimRandom.mix(42, i) >>> 16), factory).execute();
            } catch (Violation violation) {
                return Optional.of(violation);
            }
        }
        return Optional.empty();
    }

    /** Compiles the reference solution after replacing {@code correct} by {@code wrong} in one of its files. */
    private RaftFactory referenceWithBug(String file, String correct, String wrong) {
        String packageFolder = PACKAGE.replace('.', '/');
        Path sources = folder.resolve("src").resolve(packageFolder);
        FileAccess.writeAll(
                sources, filesIn(HOME.resolve("solutions/src/main/java").resolve(packageFolder)));
        String text = FileAccess.read(sources.resolve(file));
        assertThat(text).contains(correct);
        FileAccess.write(sources.resolve(file), text.replace(correct, wrong));
        SourceTree tree = new SourceTree(folder.resolve("src"), PACKAGE);
        return new Implementations(new CompiledLayers(Map.of(Layer.RAFT, new LayerCompiler(folder).compile(tree))))
                .raft();
    }
}
