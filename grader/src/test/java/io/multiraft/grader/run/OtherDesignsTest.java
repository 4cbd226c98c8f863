// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.Warning;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests judge what the code does, whatever its structure is, and whether it pulls or pushes. */
class OtherDesignsTest {
    private static final Design PUSH = Design.named("push");

    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource({"push", "outbox"})
    void aDesignUsesNeitherTheSkeletonNorItsFormatsNorOptionalFieldsOfStatus(String name) {
        String skeleton = SourceTree.ofStudent(PatchFixture.home(), Layer.SHARD).files().stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .collect(Collectors.joining("|", "\\b(", ")\\b"));

        assertThat(Design.named(name).sources().values())
                .isNotEmpty()
                .allSatisfy(source -> assertThat(source)
                        .doesNotContainPattern(skeleton)
                        .doesNotContain(
                                "shard.group", "shard.record", "setFrom", "setFrozenCopy", "setPendingDeletions"));
    }

    /** Students must not get a design, and the site contains a copy of each file to which a page links. */
    @Test
    void noPageLinksToADesign() {
        Stream<Path> pages = Stream.of("", "docs", "docs/zh", "docs/adr", "docs/dev", "lab4-shardkv")
                .flatMap(folder -> FileAccess.list(PatchFixture.home().resolve(folder)).stream())
                .filter(file -> file.toString().endsWith(".md"));

        assertThat(pages)
                .isNotEmpty()
                .noneMatch(page -> FileAccess.read(page).matches("(?s).*\\]\\([^)]*test/designs.*"));
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"push", "outbox"})
    void aDesignPassesTheFirstRunOfEachTest(String name) {
        assertThat(Design.named(name).compileIn(home).failures("lab4", 1, 1)).isEmpty();
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "lab1, hashicorp",
        "lab1, microraft",
        "lab1, openraft",
        "lab1, tick",
        "lab2, dragonboat",
        "lab2, tick",
        "lab3, dragonboat",
        "lab3, reconcile",
        "lab3, effects",
        "lab4, push",
        "lab4, outbox",
        "lab4, effects",
        "lab4, eraft",
        "lab4, reconcile",
        "lab4, tikv"
    })
    void aDesignGetsFullMarks(String lab, String name) {
        assertThat(Design.of(lab, name).compileIn(home).failures(lab, seedOfRelease(), Integer.MAX_VALUE))
                .isEmpty();
    }

    @Test
    void aCopyThatWasDeletedAfterTheLastPushIsNotSaidToExist() {
        assertPasses(PUSH, "aPreviousOwnerDeletesItsFrozenCopyOnRequest", "bucketsThatAreNotReadyDoNotDelayOthers");
    }

    @Test
    void aDesignThatPushesMayRefuseDeleteRequests() {
        assertPasses(
                PUSH.with("PushServer", "@Override\n    public void delete(", "void unused("),
                "aPreviousOwnerDeletesItsFrozenCopyOnRequest",
                "frozenCopiesAreDeletedWhenTheNextOwnerHasThem",
                "theStorageDoesNotGrowHoweverOftenBucketsMove");
    }

    @Tag("ci")
    @Test
    void aPushWithoutAReplyHasItsOwnHint() {
        String test = "bucketsMoveCompletelyInEveryOrderOfEvents";
        RunOutcome outcome = Design.named("tikv")
                .with("SnapManager", "receiving.remove(id)", "receiving.get(id)")
                .compileIn(home)
                .run(test, 1, Integer.MAX_VALUE);

        assertThat(Hints.forFinding(outcome.finding(), "4B", test).question().toString())
                .contains("where should it get its reply");
    }

    @Test
    void aDesignThatPushesMustStillDeleteItsCopies() {
        RunOutcome outcome = PUSH.with("Sender", "discardCopy();", "")
                .compileIn(home)
                .run("theStorageDoesNotGrowHoweverOftenBucketsMove", 1, 1);

        assertThat(outcome.message())
                .contains("still stores \"", "has sent a Push request")
                .doesNotContain("Delete request");
    }

    @Tag("ci")
    @Test
    void aDesignThatPushesNeedsNoLaterTaskToSendAndToReceive() {
        String unassigned = "owner != Config.UNASSIGNED && hasNewestData";
        Design.Compiled design = PUSH.with("GroupMachine", unassigned, unassigned + " && slot.frozenIn == version")
                .with(
                        "GroupMachine",
                        "receive(op.as(PushRequest.parser()), state);",
                        "throw new io.multiraft.node.TodoException(\"4B\", \"install\");")
                .with("PushServer", "raft.lastApplied() < raft.lastIndex()", "false")
                .with("Sender", "discardCopy();", "")
                .compileIn(home);

        assertThat(List.of("4Btask1", "4Btask2", "4Btask3"))
                .flatMap(task -> design.failures(task, 1, 1))
                .isEmpty();
        assertThat(design.failures("aNewOwnerServesItsBucketAfterTheLastChunk", 1, 1))
                .isNotEmpty();
    }

    @Test
    void aPushMustNotBeConfirmedBeforeItsChunkIsCommitted() {
        RunOutcome outcome = PUSH.with(
                        "PushServer", "() -> machine.hasReceived(request, service.state())", "() -> true")
                .compileIn(home)
                .run("aNewOwnerRequestsItsBucket", 1, 1);

        assertThat(outcome.finding().rules()).containsExactly("4B.push");
    }

    @Tag("ci")
    @Test
    void aPushMustBeRepeatedAtAnotherServer() {
        RunOutcome outcome = PUSH.with("Sender", "hasFailed ? position + 1 : link.preferred", "0")
                .compileIn(home)
                .run("aNewOwnerAsksEachServerAndProposesTheChunk", 1, 1);

        assertThat(outcome.message()).contains("must send a Push", "to each server");
    }

    @Test
    void aScriptedGroupAnswersARequestForItsStatus() {
        String asksFirst = """
                long receiver = machine.slot(transfer.bucket).receiver;
                context.call(
                        configs.newestServersOf(receiver).get(0),
                        ShardKvServiceGrpc.getStatusMethod(),
                        io.multiraft.shard.rpc.StatusRequest.getDefaultInstance(),
                        CallOptions.DEFAULT,
                        status -> { if (status.getGid() == receiver) transfer.enqueue(); });
                """;

        assertPasses(PUSH.with("Sender", "transfer.enqueue();", asksFirst), "aPreviousOwnerSendsItsFrozenCopy");
    }

    @Test
    void aPushedChunkMustNameTheVersionOfItsHandover() {
        RunOutcome outcome = PUSH.with(
                        "Sender", "new ChunkCutter(bucket, version,", "new ChunkCutter(bucket, version - 1,")
                .compileIn(home)
                .run("aPreviousOwnerSendsItsFrozenCopy", 1, 1);

        assertThat(outcome.message()).contains("has not lost the bucket with this version");
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({
        "other.version == version, anyFrozenCopyIsSentCompletelyAndNotTooEarly",
        "other.bucket == bucket, aReceivedBucketHasExactlyTheDataOfItsChunks"
    })
    void aLateOkForAPushConfirmsNoOtherHandover(String isTakenForSame, String test) {
        String late = "if ((number != ended || transfers.get(bucket) != this) && reply.getError() == TransferError.OK)"
                + " transfers.values().stream()"
                + ".filter(other -> other != this && " + isTakenForSame + ")"
                + ".findFirst().ifPresent(other -> other.acknowledged(chunk));";
        RunOutcome outcome = PUSH.with("Sender", ".withDeadline(options.transferTimeout())", "")
                .with("Sender", "if (number == ended) {", late + "if (number == ended) {")
                .compileIn(home)
                .run(test, 1, 1);

        assertThat(outcome).isInstanceOf(RunOutcome.FailedInRun.class);
        assertPasses(PUSH, test);
    }

    @Test
    void anOversizedChunkFailsOnlyTheTestsOfItsRule() {
        Design.Compiled design =
                PUSH.with("Sender", "options.chunkBytes()", "100_000").compileIn(home);

        assertThat(design.run("aPreviousOwnerSendsItsFrozenCopy", 1, 1).message())
                .contains("must have at most");
        assertThat(design.run("theTransferOfALargeBucketDoesNotDelayOthers", 1, 1)
                        .hasPassed())
                .isTrue();
    }

    @Test
    void aHandoverThatNeedsTheConfigServersIsToldItsRule() {
        RunOutcome outcome = Design.named("outbox")
                .with(
                        "OutboxServer",
                        "private long barrierTerm;",
                        "private long barrierTerm; private ConfigClient directory;")
                .with("OutboxServer", "log = service;", "log = service; directory = configClient;")
                .with(
                        "OutboxServer",
                        "fetcher.run();",
                        "directory.execute(io.multiraft.config.ConfigCommands.query(1), result -> { if (result instanceof io.multiraft.config.ConfigResult.Found) fetcher.run(); });")
                .compileIn(home)
                .run("aGroupServesEachBucketThatItHas", 1, 4);

        assertThat(outcome.finding().rules()).containsExactly("4C.5");
        assertThat(outcome.message()).contains("config servers are down");
    }

    @Tag("release")
    @Test
    void aTransferThatKeepsTheOldAddressesGetsAWarningAndItsPoints() {
        RunOutcome outcome = PUSH.with(
                        "Sender", "private long ended;", "private long ended; private List<Address> servers;")
                .with("Sender", "List<Address> servers = configs", "servers = servers != null ? servers : configs")
                .compileIn(home)
                .run("bucketsMoveCompletelyInEveryOrderOfEvents", 1, 128);

        assertThat(outcome.message()).isEmpty();
        assertThat(Warning.in(outcome.totals().coverage())).containsExactly(Warning.TRANSFER_KEEPS_OLD_ADDRESSES);
    }

    /** As in {@code .ci/release}, each version has its own seed, such as 20000 for 2.0.0. */
    private static long seedOfRelease() {
        String pom = FileAccess.read(PatchFixture.home().resolve("pom.xml"));
        String[] parts = pom.substring(pom.indexOf("\n  <version>")).split("[<>.-]", 6);
        return Long.parseLong(parts[2]) * 10_000 + Long.parseLong(parts[3]) * 100 + Long.parseLong(parts[4]);
    }

    private void assertPasses(Design design, String... tests) {
        Design.Compiled compiled = design.compileIn(home);
        for (String test : tests) {
            assertThat(compiled.failures(test, 1, 1)).isEmpty();
        }
    }
}
