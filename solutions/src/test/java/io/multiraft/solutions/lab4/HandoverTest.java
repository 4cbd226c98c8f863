// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab4;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.group.PreviousOwner;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.TransferError;
import io.multiraft.solutions.MemoryState;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests random histories of configurations with three groups. Each group adopts the configurations at its own pace and
 * transfers buckets, while chunks and deletions are delayed and duplicated. The test uses {@link GroupState} directly,
 * without servers, logs or a network.
 */
class HandoverTest {
    private static final int BUCKETS = 3;
    private static final int GROUPS = 3;
    private static final int CHUNK_BYTES = 20;

    /**
     * Each write appends a letter to the text of a bucket, and adds a key for this letter. If a bucket then has more
     * than this number of such keys, the write deletes the oldest one.
     */
    private static final int MAX_LETTER_KEYS = 1;

    private static final int FINAL_ROUNDS = 300;

    /** A group, with the data of its buckets. */
    private static final class Group {
        final GroupState state;
        final MemoryState content = new MemoryState();

        Group(long gid) {
            state = new GroupState(gid);
        }

        boolean serves(int bucket) {
            return state.serves(bucket);
        }

        /** The text of a bucket: all letters that were written to it, in order. */
        String read(int bucket) {
            return new BucketReader(content, bucket)
                    .get(Keys.ofText("text"))
                    .map(ByteString::toStringUtf8)
                    .orElse("");
        }

        /** Appends {@code letter} to the text and adds its key. Deletes the oldest key if there are too many. */
        void write(int bucket, String letter) {
            String oldText = read(bucket);
            BucketView view = new BucketView(content, bucket);
            view.put(Keys.ofText("text"), Keys.ofText(oldText + letter));
            view.put(Keys.ofText("key " + letter), Keys.ofText("value " + letter));
            if (oldText.length() >= MAX_LETTER_KEYS) {
                view.delete(Keys.ofText("key " + oldText.charAt(oldText.length() - MAX_LETTER_KEYS)));
            }
            content.addSession(bucket, "client", oldText.length() + 1L);
        }
    }

    private List<Group> groups = List.of();
    private final List<Chunk> sentChunks = new ArrayList<>();
    private final List<Handover> sentDeletions = new ArrayList<>();

    /** For each bucket, all letters that have been written to it, in order. */
    private final String[] written = new String[BUCKETS];

    private void reset() {
        groups = LongStream.rangeClosed(1, GROUPS).mapToObj(Group::new).toList();
        sentChunks.clear();
        sentDeletions.clear();
        Arrays.fill(written, "");
    }

    @Provide
    Arbitrary<List<Config>> histories() {
        Arbitrary<List<Long>> owners =
                Arbitraries.longs().between(0, GROUPS).list().ofSize(BUCKETS);
        return owners.list()
                .ofMinSize(1)
                .ofMaxSize(9)
                .map(all -> IntStream.range(0, all.size())
                        .mapToObj(index -> new Config(index + 1, all.get(index), groupsOf(all.get(index))))
                        .toList());
    }

    private static SortedMap<Long, List<Address>> groupsOf(List<Long> owners) {
        SortedMap<Long, List<Address>> groups = new TreeMap<>();
        owners.stream().filter(gid -> gid != 0).forEach(gid -> groups.put(gid, List.of(new Address("g" + gid))));
        return groups;
    }

    @Property(tries = 300, seed = "20261125")
    void atMostOneGroupServesABucketAndThatGroupHasAllWrites(
            @ForAll("histories") List<Config> history, @ForAll long seed) {
        reset();
        Random random = new Random(seed);
        for (int step = 0; step < 40 * history.size(); step++) {
            doRandomStep(groups.get(random.nextInt(GROUPS)), history, random);
            checkServing();
        }
        for (int round = 0; round < FINAL_ROUNDS; round++) {
            groups.forEach(group -> makeProgress(group, history));
        }
        checkServing();
        checkFinalState(history.get(history.size() - 1));
    }

    private void checkServing() {
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            int id = bucket;
            List<Group> serving =
                    groups.stream().filter(group -> group.serves(id)).toList();
            assertThat(serving).hasSizeLessThanOrEqualTo(1);
            serving.forEach(group -> checkContent(group, id));
        }
    }

    private void checkContent(Group group, int bucket) {
        int letters = written[bucket].length();
        assertThat(group.read(bucket)).isEqualTo(written[bucket]);
        assertThat(BucketKeysTest.records(group.content, bucket))
                .hasSize(letters == 0 ? 0 : 1 + Math.min(letters, MAX_LETTER_KEYS));
        assertThat(group.content.session(bucket, "client").orElse(0L)).isEqualTo(letters);
    }

    /** Checks that all groups have adopted the last configuration and have deleted all data that no group needs. */
    private void checkFinalState(Config last) {
        for (Group group : groups) {
            assertThat(group.state.curConfig()).isEqualTo(last);
            assertThat(group.state.pendingDeletions().size()).isZero();
            for (int bucket = 0; bucket < BUCKETS; bucket++) {
                boolean owns = last.buckets().get(bucket) == group.state.gid();
                boolean hasFrozenCopy = group.state.bucket(bucket).is(BucketStatus.FROZEN);
                assertThat(group.serves(bucket)).isEqualTo(owns);
                assertThat(hasFrozenCopy && last.buckets().get(bucket) != 0).isFalse();
                if (!owns && !hasFrozenCopy) {
                    assertThat(BucketKeysTest.records(group.content, bucket)).isEmpty();
                }
            }
            assertThat(reloaded(group).buckets())
                    .containsExactlyElementsOf(group.state.buckets().toList());
        }
    }

    private static GroupState reloaded(Group group) {
        GroupState fresh = new GroupState(group.state.gid());
        fresh.load(group.content);
        return fresh;
    }

    /** If possible, adopts the next configuration, pulls a chunk of each bucket, and requests deletions. */
    private void makeProgress(Group group, List<Config> history) {
        adoptNextConfig(group, history);
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            pull(group, bucket);
            requestDeletions(group, bucket);
        }
    }

    private void doRandomStep(Group group, List<Config> history, Random random) {
        int bucket = random.nextInt(BUCKETS);
        switch (random.nextInt(7)) {
            case 0 -> adoptNextConfig(group, history);
            case 1 -> write(group, bucket);
            case 2 -> pull(group, bucket);
            case 3 -> requestDeletions(group, bucket);
            case 4 -> pickRandom(sentChunks, random).ifPresent(late -> group.state.install(late, group.content));
            case 5 ->
                pickRandom(sentDeletions, random).ifPresent(late -> group.state.deleteFrozenCopy(late, group.content));
            default -> checkAcceptsOnlyTheNextVersion(group, history.get(random.nextInt(history.size())));
        }
    }

    private static <T> Optional<T> pickRandom(List<T> all, Random random) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }

    private static void checkAcceptsOnlyTheNextVersion(Group group, Config config) {
        if (group.state.accepts(config)) {
            assertThat(config.version()).isEqualTo(group.state.curConfig().version() + 1);
        }
    }

    private static void adoptNextConfig(Group group, List<Config> history) {
        int nextIndex = (int) group.state.curConfig().version();
        if (nextIndex < history.size() && group.state.accepts(history.get(nextIndex))) {
            group.state.adopt(history.get(nextIndex), group.content);
        }
    }

    private void write(Group group, int bucket) {
        if (group.serves(bucket)) {
            String letter = String.valueOf((char) ('a' + written[bucket].length() % 26));
            group.write(bucket, letter);
            written[bucket] += letter;
        }
    }

    private void pull(Group group, int bucket) {
        BucketMetadata metadata = group.state.bucket(bucket);
        if (metadata.is(BucketStatus.PULLING)) {
            PreviousOwner owner = metadata.previousOwner().orElseThrow();
            Group source = groups.get((int) owner.gid() - 1);
            assertThat(group.state.addressesOf(owner)).containsExactly(new Address("g" + owner.gid()));
            Handover handover = new Handover(bucket, owner.version());
            TransferError status = source.state.transferStatus(handover);
            assertThat(status).isNotEqualTo(TransferError.GONE);
            if (status == TransferError.OK) {
                Chunk chunk = Chunks.read(handover, metadata.cursor(), source.content, CHUNK_BYTES);
                sentChunks.add(chunk);
                group.state.install(chunk, group.content);
            }
        }
    }

    /** Handles the pending deletions of one bucket only, so that configurations can be adopted in between. */
    private void requestDeletions(Group group, int bucket) {
        for (long gid : List.copyOf(group.state.pendingDeletions().byGroup().gids())) {
            for (Handover handover :
                    List.copyOf(group.state.pendingDeletions().byGroup().get(gid))) {
                if (handover.bucket() == bucket) {
                    Group previousOwner = groups.get((int) gid - 1);
                    sentDeletions.add(handover);
                    previousOwner.state.deleteFrozenCopy(handover, previousOwner.content);
                    group.state.confirmDeletion(handover, group.content);
                }
            }
        }
    }
}
