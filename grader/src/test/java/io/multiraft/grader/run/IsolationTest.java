// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.run.RunFixture.withRebalancer;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import io.multiraft.config.Rebalancer;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.isolation.IncarnationRecord;
import io.multiraft.grader.isolation.RecordedSubmission;
import io.multiraft.grader.isolation.RepeatedIncarnation;
import io.multiraft.grader.isolation.ReplayedSubmission;
import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftFactory;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Durability;
import io.multiraft.storage.WriteBatch;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Records test runs and repeats them from the record, without the submission. Also repeats each server alone, from its
 * recorded input.
 */
class IsolationTest {
    private static final String ELECTION = "aLeaderIsElectedAndRemainsLeaderWithoutFaults";

    private record Recorded(RunOutcome outcome, ByteString record) {}

    private record Replayed(RunOutcome outcome, ReplayedSubmission submission) {}

    /** The first run of the test with this name, on the reference. */
    private static RunRequest request(String name) {
        TestCase test = RunFixture.test(name);
        CompiledLayers classes = RunFixture.reference(test.layers());
        return new RunRequest.Runs(test.method(), classes, RunSeeds.from(1).of(test.method(), 0, 1));
    }

    private static Recorded record(Implementations submission, RunRequest request) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        RecordedSubmission recording = new RecordedSubmission(submission, new DataOutputStream(bytes));
        RunOutcome outcome = new TestRunner(recording.implementations()).execute(request);
        recording.flush();
        return new Recorded(outcome, ByteString.copyFrom(bytes.toByteArray()));
    }

    private static Replayed recordAndReplay(Implementations submission, RunRequest request) {
        return replay(record(submission, request).record(), request);
    }

    private static Replayed replay(ByteString record, RunRequest request) {
        DataInputStream blocks = new DataInputStream(record.newInput());
        ReplayedSubmission submission = new ReplayedSubmission(() -> FileAccess.unchecked(
                () -> blocks.available() == 0 ? new byte[0] : blocks.readNBytes(blocks.readInt())));
        return new Replayed(new TestRunner(submission.implementations()).execute(request), submission);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "electionsUnderRandomFaults",
                "aServerFollowsFigure2InEveryElection",
                "commandsTakeEffectOnceInTheOwningGroupUnderRandomFaults",
                "aGroupExecutesExactlyTheCommandsOnItsBuckets",
                "theOwnerIsCheckedWhenACommandIsExecuted"
            })
    void aTestHasTheSameOutcomeWhenItIsRepeatedFromItsRecord(String name) {
        RunRequest request = request(name);
        Implementations submission = new Implementations(request.classes());
        RunOutcome expected = new TestRunner(submission).execute(request);
        Recorded recorded = record(submission, request);
        Replayed replayed = replay(recorded.record(), request);

        assertThat(replayed.outcome()).isEqualTo(expected).isEqualTo(recorded.outcome());
        assertThat(replayed.submission().problem()).isEmpty();
        assertThat(replayed.submission().incarnations()).isNotEmpty();
    }

    @Test
    void eachServerCanBeRepeatedAlone() {
        RunRequest request = request(ELECTION);
        Implementations submission = new Implementations(request.classes());
        assertThat(incarnationsIn(submission, request))
                .allMatch(incarnation -> isRepeatable(new Implementations(request.classes()), incarnation));
    }

    @Test
    void aContextReturnsTheSameObjectsEachTime() {
        RunRequest request = request(ELECTION);
        Implementations submission = referenceWithHook(request, context -> {
            assertThat(context.random()).isSameAs(context.random());
            assertThat(context.storage()).isSameAs(context.storage());
        });
        assertThat(incarnationsIn(submission, request)).allMatch(incarnation -> isRepeatable(submission, incarnation));
    }

    @Test
    void aReplayEndsWhenTheServersHaveReadManyGigabytes() {
        RunRequest request = request(ELECTION);
        ByteString key = ByteString.copyFromUtf8("key");
        WriteBatch megabyte = WriteBatch.builder()
                .put("large", key, ByteString.copyFrom(new byte[1 << 20]))
                .build();
        Implementations submission = referenceWithHook(request, context -> {
            context.storage().write(Durability.RELAXED, megabyte);
            IntStream.range(0, 9_000).forEach(i -> context.storage().get("large", key));
        });
        Replayed replayed = recordAndReplay(submission, request);

        assertThat(replayed.outcome().hasPassed()).isFalse();
        assertThat(replayed.submission().isOverInputLimit()).isTrue();
        assertThat(replayed.submission().problem().map(Object::toString)).contains("the servers have read too much");
    }

    /** The reference Raft, whose servers pass their context to {@code beforeStart} before they start. */
    private static Implementations referenceWithHook(RunRequest request, Consumer<NodeContext> beforeStart) {
        RaftFactory reference = new Implementations(request.classes()).raft();
        RaftFactory factory = (config, stateMachine, listener) -> {
            Raft raft = reference.create(config, stateMachine, listener);
            return Reflection.newProxy(Raft.class, (proxy, method, arguments) -> {
                if (method.getName().equals("start")) {
                    beforeStart.accept((NodeContext) arguments[0]);
                }
                return method.invoke(raft, arguments);
            });
        };
        return new Implementations(type -> factory);
    }

    @Test
    void aServerThatUsesStateOfOthersCannotBeRepeatedAlone() {
        RunRequest request = request(ELECTION);
        RaftFactory reference = new Implementations(request.classes()).raft();
        AtomicInteger servers = new AtomicInteger();
        RaftFactory sharing = (config, stateMachine, listener) -> {
            // each server calls the state machine as many times as servers have been created so far
            for (int i = servers.incrementAndGet(); i > 0; i--) {
                stateMachine.appliedIndex();
            }
            return reference.create(config, stateMachine, listener);
        };
        List<IncarnationRecord> incarnations = incarnationsIn(new Implementations(type -> sharing), request);
        assertThat(incarnations)
                .anyMatch(incarnation -> !isRepeatable(new Implementations(type -> sharing), incarnation));
    }

    static List<IncarnationRecord> incarnationsIn(Implementations submission, RunRequest request) {
        Replayed replayed = recordAndReplay(submission, request);
        assertThat(replayed.outcome().hasPassed()).isTrue();
        return replayed.submission().incarnations();
    }

    private static boolean isRepeatable(Implementations submission, IncarnationRecord incarnation) {
        Object[] factories = RepeatedIncarnation.factories(new Implementations(new CompiledLayers(Map.of())));
        factories[0] = submission.raft();
        return RepeatedIncarnation.repeat(factories, incarnation.input().toByteArray())
                .equals(incarnation.digest());
    }

    @Test
    void aServerIsRepeatableOnlyIfItThrowsTheSameExceptionAgain() {
        IncarnationRecord incarnation = incarnationOf(throwing(new IllegalArgumentException("10 buckets")));
        assertThat(isRepeatable(throwing(new IllegalArgumentException("10 buckets")), incarnation))
                .isTrue();
        assertThat(isRepeatable(throwing(new IllegalArgumentException("20 buckets")), incarnation))
                .isFalse();
        assertThat(isRepeatable(throwing(new IllegalStateException("10 buckets")), incarnation))
                .isFalse();
    }

    /** No digest covers stack traces, so they could carry information from the recording into the repetition. */
    @Test
    void theInputOfARepeatedServerContainsNoStackTraces() {
        RuntimeException exception = new IllegalStateException("the message");
        exception.setStackTrace(new StackTraceElement[] {
            new StackTraceElement("io.multiraft.lab2.Store", "sharedState", "Store.java", 1)
        });
        KvStoreFactory store = limits -> new StoreWrapper(null) {
            @Override
            public void stateReplaced(StateReader state) {
                throw exception;
            }
        };
        RunRequest request = request("eachRequestHasTheRightOutcomeInEveryOrderOfCommandsAndLeaders");
        Implementations reference = new Implementations(request.classes());
        Implementations submission =
                new Implementations(type -> type == KvStoreFactory.class ? store : reference.factory(type));
        Replayed replayed = recordAndReplay(submission, request);

        assertThat(replayed.submission().incarnations())
                .map(each -> each.input().toString(StandardCharsets.ISO_8859_1))
                .anyMatch(input -> input.contains("the message"))
                .noneMatch(input -> input.contains("sharedState"));
    }

    private static Implementations throwing(RuntimeException exception) {
        RaftFactory factory = (config, stateMachine, listener) -> {
            throw exception;
        };
        return new Implementations(type -> factory);
    }

    private static IncarnationRecord incarnationOf(Implementations submission) {
        return recordAndReplay(submission, request(ELECTION))
                .submission()
                .incarnations()
                .get(0);
    }

    @Test
    void aDamagedRecordIsRejected() {
        RunRequest request = request(ELECTION);
        ByteString record =
                record(new Implementations(request.classes()), request).record();
        // keep only 100 bytes of the first block, and set its length to 100
        byte[] damaged = record.substring(0, Integer.BYTES + 100).toByteArray();
        ByteBuffer.wrap(damaged).putInt(0, 100);
        Replayed replayed = replay(ByteString.copyFrom(damaged), request);
        assertThat(replayed.outcome().hasPassed()).isFalse();
        assertThat(replayed.submission().problem()).isPresent();
    }

    @Test
    void aValueOfAnotherTypeIsRejected() {
        RunRequest request = request("anyAssignmentIsBalancedWithAsFewMovesAsPossible");
        @SuppressWarnings({"unchecked", "rawtypes"})
        Rebalancer wrong = (buckets, gids) -> (List) Collections.nCopies(buckets.size(), "text");
        Replayed replayed = recordAndReplay(withRebalancer(() -> wrong), request);
        assertThat(replayed.outcome().hasPassed()).isFalse();
        assertThat(replayed.submission().problem())
                .hasValueSatisfying(problem ->
                        assertThat(problem.toString()).contains("not of the type java.util.List<java.lang.Long>"));
    }

    @Test
    void aSetKeepsTheOrderThatATestHasChosen() {
        Implementations submission = withRebalancer(() -> (buckets, gids) -> List.copyOf(gids));
        RecordedSubmission recording =
                new RecordedSubmission(submission, new DataOutputStream(new ByteArrayOutputStream()));
        Rebalancer rebalancer = recording.implementations().config().rebalancer();
        assertThat(rebalancer.rebalance(List.of(), new LinkedHashSet<>(List.of(3L, 1L, 2L))))
                .containsExactly(3L, 1L, 2L);
    }

    @Test
    void aSecretDeterminesTheSeeds() {
        byte[] secret = "a secret of a course".getBytes(StandardCharsets.UTF_8);
        assertThat(RunSeeds.from(secret).of("test", 3))
                .isEqualTo(RunSeeds.from(secret).of("test", 3))
                .isNotEqualTo(RunSeeds.from(secret).of("test", 4))
                .isNotEqualTo(RunSeeds.from(new byte[16]).of("test", 3));
    }

    /** SplitMix64 is invertible: one of its random numbers reveals its state, and the state reveals the seed. */
    @Test
    void randomNumbersDoNotRevealASecretSeed() {
        long secretSeed = RunSeeds.from(new byte[16]).of("test", 0);
        assertThat(secretSeed).isBetween(SimRandom.FIRST_SECRET_SEED, 2 * SimRandom.FIRST_SECRET_SEED);
        assertThat(SimRandom.of(secretSeed, 1).nextLong())
                .isEqualTo(SimRandom.of(secretSeed, 1).nextLong())
                .isNotEqualTo(SimRandom.of(SimRandom.mix(secretSeed, 1)).nextLong());
        assertThat(SimRandom.of(7, 1).nextLong())
                .isEqualTo(SimRandom.of(SimRandom.mix(7, 1)).nextLong());
    }
}
