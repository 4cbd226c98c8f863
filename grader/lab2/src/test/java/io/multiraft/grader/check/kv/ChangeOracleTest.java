// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.lab2.harness.ChangeRecorder;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The test plays the applications of two servers. Entry 1 has stored a=1 and b=2 on both. */
class ChangeOracleTest {
    private final Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
    private final ChangeOracle oracle = new ChangeOracle(simulation);
    private final Server n1 = new Server("n1");
    private final Server n2 = new Server("n2");

    @Test
    void neitherTheOrderOfWritesNorWritesWithoutEffectCount() {
        n1.apply(2, put("c", "3").andThen(put("d", "4")).andThen(delete("b")));
        n2.apply(
                2,
                put("d", "draft")
                        .andThen(deleteFrom("a"))
                        .andThen(put("d", "4"))
                        .andThen(put("c", "3"))
                        .andThen(put("a", "1")));
        n1.apply(3, put("c", "3").andThen(delete("b")).andThen(deleteFrom("x")));
        n2.apply(3, state -> {});
        n1.apply(4, put("c", "5"));

        assertThatThrownBy(() -> n2.apply(4, state -> {}))
                .hasMessage("n1 and n2 have changed their State differently when they applied entry 4. "
                        + "Under the key \"c\", n1 stored \"5\", but n2 left the earlier value \"3\" unchanged. "
                        + "The entry contains: a command.");
    }

    @Test
    void aLaggingServerIsJudgedByTheRecordsBeforeItsEntry() {
        n1.apply(2, state -> {});
        n1.apply(3, delete("b"));

        assertThatThrownBy(() -> n2.apply(2, deleteFrom("b")))
                .hasMessageContaining("\"b\", n1 left the earlier value \"2\" unchanged, but n2 deleted the record.");
    }

    @Test
    void anEmptyValueDiffersFromNoRecord() {
        n1.apply(2, put("\1", ""));

        assertThatThrownBy(() -> n2.apply(2, delete("\1")))
                .hasMessageContaining("Under the key \"\\x01\", n1 stored \"\", but n2 changed nothing.");
    }

    @Test
    void oneByteAmongManyZerosIsFoundByItsOffset() {
        n1.apply(2, put("a", "\0".repeat(16)));

        assertThatThrownBy(() -> n2.apply(2, put("a", "\0".repeat(11) + "\1" + "\0".repeat(4))))
                .hasMessageContaining("The values first differ at offset 11.");
    }

    @Test
    void longValuesAreShownWhereTheyDiffer() {
        n1.apply(2, put("a", "x".repeat(999) + "1"));

        assertThatThrownBy(() -> n2.apply(2, put("a", "x".repeat(999) + "2")))
                .hasMessageContaining(
                        "n1 stored …\"xxxxxxxx1\" (1000 bytes), but n2 stored …\"xxxxxxxx2\" (1000 bytes).");
    }

    @Test
    void aServerMustRepeatItsOwnChangesAfterARestart() {
        assertThatThrownBy(() -> n1.apply(1, put("a", "9")))
                .hasMessageContainingAll(
                        "again after a restart", "n1 stored \"1\" the first time, but stored \"9\" the second");
    }

    @Test
    void aServerIsStillComparedAfterASnapshot() {
        n1.apply(2, put("c", "3"));
        n1.apply(3, state -> {});
        n1.apply(4, state -> {});
        n2.apply(3, put("c", "3"));

        assertThatThrownBy(() -> n2.apply(4, put("c", "4")))
                .hasMessageContainingAll("entry 4", "n2 had restarted or installed a snapshot before.");
    }

    @Test
    void sessionsCountOnlyIfTheyReallyChange() {
        Consumer<State> merge = state -> state.mergeSession(7, new StoredRecord(Keys.ofText("c1"), Keys.ofText("5")));
        Consumer<State> drop = state -> state.dropSessions(7);
        n1.apply(2, merge);
        n2.apply(2, drop.andThen(merge));
        n1.apply(3, drop.andThen(merge));
        n2.apply(3, state -> {});
        n1.apply(4, drop);

        assertThatThrownBy(() -> n2.apply(4, merge))
                .hasMessageContaining(
                        "For the session \"c1\" of scope 7, n1 deleted the record, but n2 changed nothing.");
    }

    @Test
    void aWriteBetweenTwoEntriesCountsForTheNextOne() {
        List<State> kept = new ArrayList<>();
        n1.apply(2, kept::add);
        n2.apply(2, state -> {});
        delete("a").accept(kept.get(0));
        n1.apply(3, state -> {});

        assertThatThrownBy(() -> n2.apply(3, state -> {})).hasMessageContaining("n1 deleted the record");
    }

    @Test
    void aLongOrUnknownCommandIsLeftOut() {
        assertThat(ChangeText.ofEntry(Text.verbatim("x".repeat(400)))).isEqualTo(Text.EMPTY);
        assertThat(ChangeText.ofEntry(Text.of("sim.bytes", 7))).isEqualTo(Text.EMPTY);
    }

    private static Consumer<State> put(String key, String value) {
        return state -> state.put(Keys.ofText(key), Keys.ofText(value));
    }

    private static Consumer<State> delete(String key) {
        return state -> state.delete(Keys.ofText(key));
    }

    private static Consumer<State> deleteFrom(String key) {
        return state -> state.deleteRange(Keys.ofText(key), ByteString.EMPTY);
    }

    private final class Server {
        private final SimNode node;
        private final ChangeRecorder recorder;
        private final State state = new StateWithOneScope();

        Server(String name) {
            node = simulation.addNode(new Address(name), report -> (context, services) -> {});
            recorder = new ChangeRecorder(effect -> oracle.onEffect(node, effect));
            apply(1, put("a", "1").andThen(put("b", "2")));
        }

        void apply(long index, Consumer<State> writes) {
            recorder.apply(
                    index,
                    () -> Text.verbatim("a command"),
                    () -> recorder.observe(new WritingApplication()).execute(writes, state));
            oracle.afterDurabilityBarrier(node);
        }
    }

    private static final class WritingApplication implements Application<Consumer<State>> {
        @Override
        public ExecutionResult execute(Consumer<State> writes, State state) {
            writes.accept(state);
            return ExecutionResult.recorded(ByteString.EMPTY);
        }

        @Override
        public Consumer<State> decode(ByteString command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ByteString read(Consumer<State> command, StateReader state) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class StateWithOneScope extends MemoryState {
        private final State sessions = new MemoryState(new MemoryStorage(MemoryStorage.Image.EMPTY));

        StateWithOneScope() {
            super(new MemoryStorage(MemoryStorage.Image.EMPTY));
        }

        @Override
        public Cursor sessions(long scope, ByteString from) {
            return sessions.scan(from, ByteString.EMPTY);
        }

        @Override
        public void mergeSession(long scope, StoredRecord session) {
            sessions.put(session.key(), session.value());
        }

        @Override
        public void dropSessions(long scope) {
            sessions.deleteRange(ByteString.EMPTY, ByteString.EMPTY);
        }
    }
}
