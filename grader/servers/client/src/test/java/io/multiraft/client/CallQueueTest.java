// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.shard.Key2BucketID;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallQueueTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<Long> OWNERS = List.of(1L, 1L, 1L, 2L);

    /** Allows one command and one transaction in progress for each group. */
    private final CallQueue queue = new CallQueue(1, 3_000 * SECOND);

    private final List<Call<?>> dropped = new ArrayList<>();
    private long lastKey;

    @BeforeEach
    void learnOwners() {
        queue.update(new Availability(OWNERS, Set.of(), Set.of(), Set.of()));
    }

    private ByteString newKeyIn(int bucket) {
        return Stream.generate(() -> Keys.ofLong(++lastKey))
                .filter(key -> Key2BucketID.of(key, OWNERS.size()) == bucket)
                .findFirst()
                .orElseThrow();
    }

    private Call<?> add(int... buckets) {
        return add(IntStream.of(buckets).mapToObj(this::newKeyIn).toList());
    }

    private Call<?> add(List<ByteString> keys) {
        Call<?> call = new Call<>(keys, 0, keys.size() > 1, /* isReadOnly= */ false, (session, onResult) -> {});
        queue.add(call);
        return call;
    }

    private List<Call<?>> sendAll() {
        return Stream.generate(() -> queue.next(System.nanoTime(), dropped::add))
                .takeWhile(Optional::isPresent)
                .<Call<?>>map(Optional::get)
                .toList();
    }

    @Test
    void aGroupThatIsDownTakesNeitherThePlacesNorAllMemoryOfAnother() {
        Call<?> stuck = add(3);
        IntStream.range(0, 100).forEach(i -> add(3));
        Call<?> healthy = add(0);
        assertThat(sendAll()).containsOnly(stuck, healthy);
        assertThat(List.of(stuck, healthy))
                .map(call -> queue.hasRoomFor(call, 64 << 10))
                .containsExactly(false, true);
    }

    @Test
    void callsThatWaitForAnotherGroupOrForABucketOrForALockGiveUpTheirPlaces() {
        List<Call<?>> stuck = List.of(add(0, 3), add(1), add(0));
        List<Call<?>> healthy = List.of(add(0, 2), add(0));
        assertThat(sendAll()).containsOnly(stuck.get(0), stuck.get(1));
        queue.update(new Availability(OWNERS, Set.of(2L), Set.of(1), Set.copyOf(stuck.get(2).keys)));
        assertThat(sendAll()).hasSameElementsAs(healthy);
    }

    @Test
    void aCallThatExpiresUnsentFreesItsKeysButLetsNobodyPassAnEarlierCall() {
        Call<?> first = add(3);
        Call<?> expired = add(List.of(first.keys.get(0), newKeyIn(0)));
        Call<?> last = add(first.keys);
        Call<?> other = add(expired.keys.subList(1, 2));
        assertThat(sendAll()).containsOnly(first);
        queue.remove(expired, System.nanoTime());
        assertThat(sendAll()).containsOnly(other);
        queue.remove(first, System.nanoTime());
        assertThat(sendAll()).containsOnly(last);
    }

    @Test
    void aCallWithLittleTimeLeftIsDroppedOnlyAfterAnotherOneHasEndedTooLate() {
        List<Call<?>> calls = List.of(add(0), add(0), add(0));
        long late = System.nanoTime() + 2_900 * SECOND;
        queue.remove(sendAll().get(0), late);
        assertThat(queue.next(late, dropped::add)).contains(calls.get(1));
        queue.remove(calls.get(1), late + 200 * SECOND);
        assertThat(queue.next(late, dropped::add)).isEmpty();
        assertThat(dropped).containsOnly(calls.get(2));
    }

    @Test
    void aCallGetsNoNewTimeoutWhenItsTurnComes() {
        Call<?> first = add(0);
        Call<?> waiting = add(first.keys);
        queue.remove(sendAll().get(0), first.submittedNanos);
        assertThat(queue.next(waiting.submittedNanos + 3_000 * SECOND, dropped::add))
                .isEmpty();
        assertThat(dropped).containsOnly(waiting);
    }

    @Test
    void aCallWaitsWhileItsResultWouldHaveNoRoom() {
        Call<?> call = add(0);
        call.isHeldBack = () -> true;
        assertThat(sendAll()).isEmpty();
        call.isHeldBack = () -> false;
        learnOwners();
        assertThat(sendAll()).containsOnly(call);
    }

    @Test
    void aProgramWaitsEarlierForAGroupThatWorksThanForOneThatIsDown() {
        Call<?> large =
                new Call<>(List.of(newKeyIn(3)), 32 << 20, /* isTransaction= */ false, /* isReadOnly= */ false, null);
        queue.add(large);
        assertThat(queue.hasRoomFor(large, 128 << 20)).isFalse();
        queue.update(new Availability(OWNERS, Set.of(2L), Set.of(), Set.of()));
        assertThat(queue.hasRoomFor(large, 128 << 20)).isTrue();
    }
}
