// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static io.multiraft.solutions.Cursors.readAll;
import static io.multiraft.storage.Keys.ofText;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedStateTest {
    private final MemoryStorage storage = new MemoryStorage(MemoryStorage.Image.EMPTY);
    private final AppliedState state = new AppliedState(storage);

    @Test
    void theStateSurvivesARestart() {
        state.put(ofText("k"), ofText("v"));
        state.sessions().recordReply(0, 7, 3, ofText("reply"));
        state.markApplied(1, 30);
        state.markApplied(2, 12);
        AppliedState restarted = new AppliedState(new MemoryStorage(storage.image()));
        restarted.load();
        assertThat(restarted.appliedIndex()).isEqualTo(2);
        assertThat(restarted.appliedBytes()).isEqualTo(42);
        assertThat(restarted.get(ofText("k"))).contains(ofText("v"));
        assertThat(restarted.sessions().find(0, 7)).isPresent();
    }

    @Test
    void entriesMustBeAppliedInOrderWithoutGaps() {
        state.markApplied(1, 1);
        assertThatThrownBy(() -> state.markApplied(1, 1)).hasMessage("cannot apply index 1 after index 1");
        assertThatThrownBy(() -> state.markApplied(3, 1)).hasMessage("cannot apply index 3 after index 1");
    }

    @Test
    void aCorruptAppliedIndexIsAnError() {
        state.markApplied(1, 1);
        StoredRecord onlyRecord = readAll(storage.scan(StateMachine.KEYSPACE)).get(0);
        storage.write(Durability.RELAXED, WriteBatch.put(StateMachine.KEYSPACE, onlyRecord.key(), ofText("?")));
        assertThatThrownBy(() -> new AppliedState(storage).load()).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aSnapshotReplacesTheWholeState() {
        state.put(ofText("mine"), ofText("1"));
        state.sessions().recordReply(0, 1, 1, ofText("mine"));
        state.markApplied(1, 1);
        MemoryStorage otherStorage = new MemoryStorage(MemoryStorage.Image.EMPTY);
        AppliedState other = new AppliedState(otherStorage);
        other.put(ofText("theirs"), ofText("2"));
        for (int index = 1; index <= 9; index++) {
            other.markApplied(index, 5);
        }
        for (StoredRecord stored : readAll(otherStorage.scan(StateMachine.KEYSPACE))) {
            storage.write(Durability.RELAXED, WriteBatch.put("incoming", stored.key(), stored.value()));
        }
        state.replaceWith("incoming");
        assertThat(state.appliedIndex()).isEqualTo(9);
        assertThat(state.appliedBytes()).isEqualTo(45);
        assertThat(state.get(ofText("mine"))).isEmpty();
        assertThat(state.get(ofText("theirs"))).contains(ofText("2"));
        assertThat(state.sessions().find(0, 1)).isEmpty();
        assertThat(readAll(storage.scan(StateMachine.KEYSPACE)))
                .isEqualTo(readAll(otherStorage.scan(StateMachine.KEYSPACE)));
    }

    @Test
    void theApplicationsRecordsAreScannedInKeyOrderAndDeletedByRange() {
        for (String key : List.of("", "a", "b", "b1", "c", "\u00ff")) {
            state.put(ofText(key), ofText("v"));
        }
        state.sessions().recordReply(0, 1, 1, ofText("r"));
        state.markApplied(1, 1);
        assertThat(keys("", "")).containsExactly("", "a", "b", "b1", "c", "\u00ff");
        assertThat(keys("a", "c")).containsExactly("a", "b", "b1");
        state.deleteRange(ofText("b"), ofText("c"));
        assertThat(keys("", "")).containsExactly("", "a", "c", "\u00ff");
        state.deleteRange(ofText("b"), ByteString.EMPTY);
        assertThat(keys("", "")).containsExactly("", "a");
        state.deleteRange(ByteString.EMPTY, ByteString.EMPTY);
        assertThat(keys("", "")).isEmpty();
        assertThat(state.sessions().find(0, 1)).isPresent();
        assertThat(readAll(storage.scan(StateMachine.KEYSPACE))).hasSize(2);
    }

    private List<String> keys(String from, String to) {
        return readAll(state.scan(ofText(from), ofText(to))).stream()
                .map(stored -> stored.key().toStringUtf8())
                .toList();
    }
}
