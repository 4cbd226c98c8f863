// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab1.campaign.RaftDimensions;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.PatchRunner;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The specification of Raft accepts correct variants in situations that random steps rarely reach. */
@Tag("ci")
class UnusualRaftDesignsTest {
    private static final int SEEDS = 8;

    @Test
    void aReadMayReachALoneServerThatHasElectedItselfAtItsStart() throws BadPatchException {
        RaftCases.Case script = new RaftCases.Case(
                List.of(new RaftStep.Read(/* hasFollowUp= */ false)), Situation.EMPTY.with(RaftDimensions.SERVERS, 1));
        withVariant(
                "lone-server-leads-at-once",
                (raft, seed) -> assertThat(RaftModelTest.ofCase(RaftTestProfile.READS, raft, seed, script)
                                .fails(simulation -> {}))
                        .isFalse());
    }

    @Test
    void aLeaderMayBeginTheSameSnapshotAgainAfterACompaction() throws BadPatchException {
        RaftStep firstPeerReplies =
                new RaftStep.AllReply(/* firstSilentPeer= */ 1, /* silentPeers= */ 1, /* losesOlderRequests= */ false);
        List<RaftStep> steps = List.of(
                new RaftStep.FillLog(200, /* lags= */ false),
                new RaftStep.CompactEarlier(150),
                new RaftStep.AppendEntries(
                        new RaftStep.Leader(/* isNew= */ false, Pick.FIRST, /* isOldest= */ false),
                        /* newEntries= */ 1,
                        /* commits= */ false,
                        RaftStep.PrevEntry.LAST_MATCH,
                        RaftStep.Portion.WHOLE),
                RaftStep.Wait.LONGEST,
                firstPeerReplies, // with its vote
                firstPeerReplies, // with a rejection, so the leader returns to index 1 and begins a snapshot
                new RaftStep.Wait(60),
                firstPeerReplies, // to a chunk, and to a heartbeat that shows that the log suffices
                new RaftStep.Compact(),
                firstPeerReplies);
        RaftCases.Case script = new RaftCases.Case(steps, Situation.EMPTY.with(RaftDimensions.PAYLOAD_BYTES, 64));
        withVariant("returns-to-match-index", (raft, seed) -> {
            List<InstallSnapshotRequest> chunks =
                    chunksToFirstPeer(RaftModelTest.ofCase(RaftTestProfile.COMPACTION, raft, seed, script));
            assertThat(chunks)
                    .filteredOn(chunk -> chunk.getLastIncludedIndex() == 200)
                    .map(chunk -> chunk.getOffset() == 0 ? "first chunk" : "later chunk")
                    .containsSubsequence("first chunk", "later chunk", "first chunk");
        });
    }

    /** Executes {@code steps}, which must pass. */
    private static List<InstallSnapshotRequest> chunksToFirstPeer(RandomSteps<RaftStep> steps) {
        List<InstallSnapshotRequest> chunks = new ArrayList<>();
        Observer recorder = new Observer() {
            @Override
            public void onSend(Message message) {
                if (message.to().text().equals("n2")
                        && !message.isReply()
                        && message.methodName().equals("InstallSnapshot")) {
                    chunks.add(message.parse(InstallSnapshotRequest.parser()));
                }
            }
        };
        steps.execute(test -> test.simulation().orElseThrow().addObserver(recorder), /* onlyReported= */ false);
        return chunks;
    }

    private static void withVariant(String id, BiConsumer<RaftFactory, Long> check) throws BadPatchException {
        PatchRepository.Entry variant = PatchRepository.variants(PatchFixture.home())
                .select(List.of(id))
                .get(0);
        try (PatchRunner runner =
                new PatchRunner(PatchFixture.home(), /* seed= */ 0, /* runsPerPatch= */ 0, /* jobs= */ 1)) {
            RaftFactory raft = new Implementations(
                            runner.compile(variant, PatchFile.read(variant.file(), PatchFile.Kind.VARIANT)))
                    .raft();
            LongStream.range(0, SEEDS).forEach(seed -> check.accept(raft, seed));
        }
    }
}
