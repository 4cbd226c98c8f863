// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.storage.Keys;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The tracker and the queue together. The test plays the clients, the groups and the clock. As in the labs, a transaction
 * first asks its lowest bucket, and then the others.
 */
class AvailabilityTest {
    private static final int PLACES = 4;
    private static final long STEP_MICROS = 100_000;

    private final AvailabilityTracker tracker = new AvailabilityTracker();
    private final CallQueue queue = new CallQueue(PLACES, Long.MAX_VALUE);
    private final List<Long> owners = new ArrayList<>(List.of(2L, 2L, 1L, 1L, 3L));

    /** The reply to each request for a bucket, if it is not {@code OK}. An empty one is no reply. */
    private final Map<Integer, Optional<ErrorCode>> faults = new HashMap<>();

    private final List<Call<?>> inProgress = new ArrayList<>();
    private Availability availability = Availability.UNKNOWN;
    private long nowMicros;
    private long lastKey;

    private ByteString newKeyIn(int bucket) {
        return Stream.generate(() -> Keys.ofLong(++lastKey))
                .filter(key -> Key2BucketID.of(key, owners.size()) == bucket)
                .findFirst()
                .orElseThrow();
    }

    private Call<?> add(boolean isTransaction, int... buckets) {
        List<ByteString> keys = IntStream.of(buckets).mapToObj(this::newKeyIn).toList();
        Call<?> call = new Call<>(keys, 0, isTransaction, /* isReadOnly= */ false, (session, onResult) -> {});
        queue.add(call);
        return call;
    }

    private Call<?> command(int bucket) {
        return add(/* isTransaction= */ false, bucket);
    }

    private Call<?> transaction(int... buckets) {
        return add(/* isTransaction= */ true, buckets);
    }

    private void fillQueueWithTransactionsOn(int... buckets) {
        IntStream.range(0, 3 * PLACES).forEach(i -> transaction(buckets));
    }

    private void stop(int... buckets) {
        IntStream.of(buckets).forEach(bucket -> faults.put(bucket, Optional.empty()));
    }

    private void runSeconds(int seconds) {
        for (long end = nowMicros + seconds * 1_000_000L; nowMicros < end; nowMicros += STEP_MICROS) {
            tracker.expire(nowMicros);
            availability = tracker.evaluate(List.copyOf(owners), nowMicros);
            queue.update(availability);
            Stream.generate(() -> queue.next(System.nanoTime(), dropped -> {}))
                    .takeWhile(Optional::isPresent)
                    .forEach(next -> inProgress.add(next.orElseThrow()));
            List.copyOf(inProgress).stream().filter(this::attempt).forEach(this::end);
        }
    }

    /** Returns whether the call has its result. */
    private boolean attempt(Call<?> call) {
        return call.keys.stream().mapToInt(availability::bucketOf).sorted().allMatch(bucket -> request(call, bucket));
    }

    private boolean request(Call<?> call, int bucket) {
        SessionCommand command = new SessionCommand(
                1,
                1,
                call.isTransaction
                        ? TxnCommands.wrap(TxnCommands.keyIn(bucket, owners.size()), TxnRequest.getDefaultInstance())
                        : KvCommands.command(Operation.GET, call.keys.get(0), ByteString.EMPTY));
        tracker.noteAttempt(command, nowMicros);
        faults.getOrDefault(bucket, Optional.of(ErrorCode.OK))
                .ifPresent(error -> tracker.noteReply(command, error, nowMicros));
        return !faults.containsKey(bucket);
    }

    private void end(Call<?> call) {
        inProgress.remove(call);
        queue.remove(call, System.nanoTime());
    }

    private void assertIsServed(Call<?> call) {
        runSeconds(2);
        assertThat(queue.calls()).doesNotContain(call);
    }

    @ParameterizedTest
    @EnumSource(names = {"WRONG_GROUP", "TIMEOUT"})
    void aGroupThatOnlyRefusesCommandsIsNotSilent(ErrorCode refusal) {
        stop(0, 1);
        faults.put(3, Optional.of(refusal));
        command(3);
        fillQueueWithTransactionsOn(2, 0);
        runSeconds(5);
        assertThat(availability.silentGids()).containsOnly(2L);
        assertIsServed(transaction(2));
    }

    @Test
    void aGroupThatReturnsIsServedAlthoughNoTransactionInItsQueueAsksIt() {
        stop(0, 1, 2, 3);
        Call<?> expiring = command(2);
        fillQueueWithTransactionsOn(2, 0);
        runSeconds(5);
        assertThat(availability.silentGids()).containsOnly(1L, 2L);
        end(expiring);
        faults.keySet().removeAll(List.of(2, 3));
        List.of(transaction(2), transaction(2, 4)).forEach(this::assertIsServed);
        assertThat(inProgress).hasSize(PLACES);
    }

    @Test
    void aGroupIsNotSilentBecauseOfABucketThatItHasLost() {
        stop(0, 1, 3);
        Call<?> moved = command(3);
        fillQueueWithTransactionsOn(2, 0);
        runSeconds(5);
        owners.set(3, 3L);
        faults.remove(3);
        List.of(moved, transaction(2)).forEach(this::assertIsServed);
    }

    @ParameterizedTest
    @EnumSource(names = {"WRONG_GROUP", "TIMEOUT", "NOT_LEADER"})
    void refusalsDoNotHideThatAGroupExecutesNothing(ErrorCode refusal) {
        stop(0);
        faults.put(1, Optional.of(refusal));
        command(1);
        fillQueueWithTransactionsOn(2, 0);
        fillQueueWithTransactionsOn(2, 1);
        runSeconds(5);
        assertIsServed(transaction(2));
    }

    @Test
    void transactionsThatAGroupAnswersOnlyWithTimeoutsWaitForThatGroup() {
        faults.put(0, Optional.of(ErrorCode.TIMEOUT));
        fillQueueWithTransactionsOn(2, 0);
        assertIsServed(transaction(2));
    }

    @Test
    void aGroupThatExecutesOtherRequestsIsNotSilent() {
        stop(0);
        command(0);
        runSeconds(1);
        assertThat(availability.silentGids()).containsOnly(2L);
        IntStream.range(0, 100).forEach(i -> command(1));
        runSeconds(1);
        assertThat(availability.silentGids()).isEmpty();
    }

    @Test
    void aLongOutageTakesNoFurtherSessions() {
        stop(0, 1, 2, 3);
        fillQueueWithTransactionsOn(2, 0);
        fillQueueWithTransactionsOn(0, 2);
        fillQueueWithTransactionsOn(2);
        runSeconds(5);
        List<Call<?>> early = List.copyOf(inProgress);
        runSeconds(60);
        assertThat(inProgress).isEqualTo(early).hasSizeLessThanOrEqualTo(3 * PLACES);
    }
}
