// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.grader.cluster.ReferenceGroup;
import io.multiraft.grader.listing.KeyLister;
import io.multiraft.grader.load.Implementations;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.raft.StateMachine;
import io.multiraft.shard.group.GroupCommands;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnMessages;
import io.multiraft.txn.layer.NoTransactions;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports the storage of a follower whose leader has vanished. */
class RecoveredStoreTest {
    private final Storage storage = new MemoryStorage(MemoryStorage.Image.EMPTY);
    private final List<String> notices = new ArrayList<>();
    private final List<String> entries = new ArrayList<>();

    /** The follower has these commands in its log, but knows only of the first that it is committed. */
    private void receive(ByteString... commands) {
        Follower.receiveLog(storage, List.of(commands), 1);
    }

    private static ByteString config(long version, Long... owners) {
        return GroupCommands.adoptConfig(new Config(
                version,
                List.of(owners),
                new TreeMap<>(Map.of(1L, Follower.POSITION.members(), 2L, List.of(new Address("other"))))));
    }

    /** Of two buckets, the key d is in bucket 0, and the key a in bucket 1. */
    private static ByteString append(String key, String value) {
        return GroupCommands.clientCommand(KvCommands.command(Operation.APPEND, key, value));
    }

    private List<String> export(Integer... buckets) {
        entries.clear();
        RecoveredStore store = Follower.recover(storage, Follower.CODE, notices::add);
        return store.list(
                new TreeSet<>(List.of(buckets)),
                new KeyLister(
                        store.bucketCount(),
                        true,
                        page -> page.forEach(entry -> entries.add(
                                entry.getKey().concat(entry.getValue()).toStringUtf8()))));
    }

    @Test
    void writesThatAreOnlyInTheLogAreExported() {
        receive(config(1, 1L, 1L), append("a", "1"), append("d", "2"), append("a", "3"));
        assertThat(export()).isEmpty();
        assertThat(entries).containsExactly("d2", "a13");
    }

    @Test
    void aFrozenCopyIsNamedAndExportedOnRequest() {
        receive(config(1, 1L, 1L), append("a", "1"), append("d", "2"), config(2, 1L, 2L));
        assertThat(export()).isEmpty();
        assertThat(entries).containsExactly("d2");
        assertThat(notices).anyMatch(line -> line.endsWith("--bucket 1"));
        assertThat(export(1)).isEmpty();
        assertThat(entries).containsExactly("a1");
    }

    @Test
    void leavingOutTheOnlyKeysIsAGap() {
        receive(config(1, 1L, 1L), append("a", "1"), config(2, 2L, 2L));
        assertThat(export())
                .singleElement()
                .asString()
                .contains("all keys of this directory are left out")
                .endsWith("--bucket 0-1");
        assertThat(export(0, 1)).isEmpty();
        assertThat(entries).containsExactly("a1");
    }

    @Test
    void leavingOutEmptyFrozenCopiesIsNoGap() {
        receive(config(1, 1L, 1L), config(2, 2L, 2L));
        assertThat(export()).isEmpty();
    }

    private static ByteString inBucket1(TxnRequest request) {
        return GroupCommands.clientCommand(TxnCommands.wrap(Keys.ofText("a"), request));
    }

    private static ByteString prepare() {
        return inBucket1(TxnMessages.prepare(
                7,
                List.of(1, 0),
                Transaction.EMPTY.put("a", "new").put("b", "new").operations()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void locksAreAGapInAServedBucketAndInAFrozenCopy(long owner) {
        receive(config(1, 1L, 1L), append("a", "1"), prepare(), config(2, 1L, owner));

        assertThat(export(1))
                .singleElement()
                .asString()
                .contains("bucket 1", "unfinished")
                .endsWith("a, b");
        assertThat(entries).containsExactly("a1");
        assertThat(export(0)).isEmpty();
    }

    @Test
    void aCommitThatOtherBucketsMayNotKnowIsAGap() {
        receive(config(1, 1L, 1L), prepare(), inBucket1(TxnMessages.decide(7, true)));

        assertThat(export()).singleElement().asString().contains("records of unfinished transactions");
        assertThat(entries).containsExactly("anew", "bnew");
    }

    @Test
    void codeWithoutTransactionsStopsAtOneInTheLogAndLosesNothing() {
        receive(config(1, 1L, 1L), prepare(), inBucket1(TxnMessages.finish(7, true)));
        Implementations older = ReferenceGroup.codeWith(new NoTransactions());

        assertThatThrownBy(() -> Follower.recover(storage, older, notices::add))
                .hasMessageContainingAll("4E", "--impl");
        assertThat(export()).isEmpty();
        assertThat(entries).containsExactly("anew", "bnew");
    }

    @Test
    void aBucketThatHasNotArrivedIsAGap() {
        receive(config(1, 1L, 2L), append("d", "2"), config(2, 1L, 1L));
        assertThat(export()).singleElement().asString().contains("bucket 1 is missing", "group 2");
        assertThat(entries).containsExactly("d2");
        assertThatThrownBy(() -> export(1)).hasMessageContaining("no complete copy");
        assertThat(export(0, 1)).singleElement().asString().contains("no complete copy of bucket 1");
        assertThat(entries).containsExactly("d2");
    }

    @Test
    void recordsOfOtherCodeAreAGap() {
        receive(config(1, 1L, 1L));
        storage.write(
                Durability.DURABLE,
                WriteBatch.put(StateMachine.KEYSPACE, Keys.ofText("record/b1/a"), Keys.ofText("1")));
        assertThat(export()).singleElement().asString().contains("1 record that", "--impl");
    }

    @Test
    void anUnusedConfigurationIsNoGap() {
        receive(config(1, 1L, 1L));
        storage.write(
                Durability.DURABLE,
                WriteBatch.put(
                        StateMachine.KEYSPACE,
                        Keys.ofText("record/config/last"),
                        ConfigEncoding.encode(Config.initial(2)).toByteString()));
        assertThat(export()).isEmpty();
    }

    @Test
    void anEmptyDirectoryIsNotAnEmptyStore() {
        assertThatThrownBy(this::export).hasMessageContaining("no log");
    }
}
