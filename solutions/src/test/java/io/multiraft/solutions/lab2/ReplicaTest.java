// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import io.multiraft.raft.ReadIndex;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests one member of a group with a {@link FakeRaft}. */
class ReplicaTest {
    private static final Outcome LEADER_UNKNOWN = new Outcome.NotLeader(Optional.empty());

    private final List<Outcome> outcomes = new ArrayList<>();
    private final TextApplication application = new TextApplication();
    private FakeContext context = new FakeContext();
    private ServiceOptions options = ServiceOptions.DEFAULT;
    private ReplicatedService service;
    private FakeRaft raft;

    /**
     * Appends each command to a text and returns the text. Commands that start with "no" fail, and their replies are
     * not recorded in the session. Commands that start with "other" have session scope 1 instead of 0.
     */
    private static final class TextApplication implements Application<String> {
        private static final ByteString KEY = ByteString.copyFromUtf8("text");
        private int stateReplacedCalls;

        @Override
        public String decode(ByteString command) {
            return command.toStringUtf8();
        }

        @Override
        public ExecutionResult execute(String command, State state) {
            if (command.startsWith("no")) {
                return ExecutionResult.notRecorded(ByteString.copyFromUtf8("failed"));
            }
            state.put(KEY, state.get(KEY).orElse(ByteString.EMPTY).concat(ByteString.copyFromUtf8(command)));
            return ExecutionResult.recorded(read(command, state));
        }

        @Override
        public ByteString read(String command, StateReader state) {
            return state.get(KEY).orElse(ByteString.EMPTY);
        }

        @Override
        public long sessionScope(String command) {
            return command.startsWith("other") ? 1 : 0;
        }

        @Override
        public void stateReplaced(StateReader state) {
            stateReplacedCalls++;
        }
    }

    // ---- 2A: operations through the log ----------------------------------------------------------------------------

    @Test
    void aCommandCompletesWhenItIsApplied() {
        boot();
        submit(7, 1, "a");
        assertThat(outcomes).isEmpty();
        raft.commit();
        assertThat(outcomes).containsExactly(replied("a"));
    }

    @Test
    void inASingleMemberGroupACommandCompletesBeforeSubmitReturns() {
        boot();
        raft.isSingleMember = true;
        submit(7, 1, "a");
        submit(7, 2, "b");
        assertThat(outcomes).containsExactly(replied("a"), replied("ab"));
    }

    @Test
    void aCommandSubmittedInACallbackIsExecuted() {
        boot();
        raft.isSingleMember = true;
        service.submit(new ClientRequest(7, 1, bytes("a")), first -> {
            outcomes.add(first);
            submit(7, 2, "b");
        });
        assertThat(outcomes).containsExactly(replied("a"), replied("ab"));
    }

    @Test
    void aFollowerNamesTheLeader() {
        boot();
        raft.becomeFollowerOf("n2");
        submit(7, 1, "a");
        service.proposeInternal(bytes("b"), outcomes::add);
        assertThat(outcomes).containsExactly(notLeader("n2"), notLeader("n2"));
    }

    @Test
    void lostLeadershipCompletesAllPendingRequests() {
        boot();
        submit(7, 1, "a");
        submit(8, 1, "b");
        raft.becomeFollowerOf("n3");
        assertThat(outcomes).containsExactly(notLeader("n3"), notLeader("n3"));
        raft.commit();
        context.advance(10_000);
        assertThat(outcomes).hasSize(2);
    }

    @Test
    void aDifferentEntryAtTheSameIndexFailsTheRequest() {
        boot();
        submit(7, 1, "a");
        raft.log.set(0, ByteString.EMPTY);
        raft.commit();
        assertThat(outcomes).containsExactly(LEADER_UNKNOWN);
        assertThat(textIn(service)).isEmpty();
    }

    @Test
    void aCommandThatIsNotCommittedInTimeTimesOut() {
        boot();
        submit(7, 1, "a");
        context.advance(1_000);
        submit(8, 1, "b");
        context.advance(999);
        assertThat(outcomes).isEmpty();
        context.advance(1);
        assertThat(outcomes).containsExactly(new Outcome.TimedOut());
        context.advance(1_000);
        assertThat(outcomes).hasSize(2);
        assertThat(context.timerCount()).isZero();
        raft.commit();
        assertThat(outcomes).hasSize(2);
        assertThat(textIn(service)).isEqualTo("ab");
    }

    @Test
    void oneTimerServesAllPendingRequests() {
        boot();
        for (int client = 1; client <= 100; client++) {
            submit(client, 1, "x");
        }
        assertThat(context.timerCount()).isEqualTo(1);
    }

    @Test
    void aCommandThatIsTooLongForTheLogIsRefused() {
        boot();
        submit(7, 1, "x".repeat(1_001));
        assertThat(outcomes).containsExactly(new Outcome.TooLarge(1_000));
    }

    @Test
    void anEmptyCommandWithoutASessionIsExecuted() {
        boot();
        submit(0, 0, "");
        service.proposeInternal(ByteString.EMPTY, outcomes::add);
        raft.commit();
        assertThat(outcomes).containsExactly(replied(""), replied(""));
    }

    // ---- 2B: exactly once ------------------------------------------------------------------------------------------

    @Test
    void aDuplicateInTheLogIsNotExecutedAgainAndGetsTheSameReply() {
        boot();
        submit(7, 1, "a");
        submit(8, 1, "b");
        submit(7, 1, "a");
        raft.commit();
        assertThat(outcomes).containsExactly(replied("a"), replied("ab"), replied("a"));
        assertThat(textIn(service)).isEqualTo("ab");
    }

    @Test
    void aLateCopyOfAnEarlierCommandIsSuperseded() {
        boot();
        submit(7, 1, "a");
        submit(7, 2, "b");
        submit(7, 1, "a");
        raft.commit();
        assertThat(outcomes).endsWith(new Outcome.Superseded());
        assertThat(textIn(service)).isEqualTo("ab");
    }

    @Test
    void aCommandWhoseResultWasNotRecordedMayBeRetried() {
        boot();
        submit(7, 1, "a");
        submit(7, 2, "no");
        submit(7, 2, "b");
        submit(7, 1, "a");
        raft.commit();
        assertThat(outcomes).containsExactly(replied("a"), replied("failed"), replied("ab"), new Outcome.Superseded());
    }

    @Test
    void commandsWithoutASessionAreExecutedEachTimeTheyAreCommitted() {
        boot();
        service.proposeInternal(bytes("a"), outcomes::add);
        service.proposeInternal(bytes("a"), outcomes::add);
        raft.commit();
        assertThat(textIn(service)).isEqualTo("aa");
    }

    @Test
    void eachScopeHasItsOwnSessions() {
        boot();
        submit(7, 2, "a");
        submit(7, 1, "other");
        raft.commit();
        assertThat(textIn(service)).isEqualTo("aother");
    }

    // ---- 2C: restart, snapshot, compaction -------------------------------------------------------------------------

    @Test
    void aRestartedMemberResumesFromItsStoredState() {
        boot();
        submit(7, 1, "a");
        raft.commit();
        restart();
        assertThat(raft.status().lastApplied()).isEqualTo(1);
        submit(7, 1, "a");
        submit(7, 2, "b");
        raft.commit();
        assertThat(outcomes).containsExactly(replied("a"), replied("a"), replied("ab"));
        assertThat(application.stateReplacedCalls).isEqualTo(2);
    }

    @Test
    void aSnapshotContainsStateAndSessions() {
        boot();
        submit(7, 1, "a");
        raft.commit();
        MemoryStorage elsewhere = new MemoryStorage(MemoryStorage.Image.EMPTY);
        try (Snapshot snapshot = ((StateMachine) service).snapshot()) {
            submit(7, 2, "later");
            raft.commit();
            assertThat(snapshot.lastIncludedIndex()).isEqualTo(1);
            copyToIncoming(snapshot, elsewhere);
        }
        context = new FakeContext(elsewhere, 1);
        boot();
        ((StateMachine) service).install(1, "incoming");
        assertThat(textIn(service)).isEqualTo("a");
        outcomes.clear();
        restart();
        submit(7, 1, "a");
        raft.commit();
        assertThat(outcomes).containsExactly(replied("a"));
        assertThat(textIn(service)).isEqualTo("a");
    }

    @Test
    void aSnapshotWithAnUnexpectedIndexIsAnError() {
        boot();
        assertThatThrownBy(() -> ((StateMachine) service).install(5, "incoming"))
                .hasMessage("the snapshot's last included index is 5, but it contains the state at index 0");
    }

    @Test
    void installingASnapshotCompletesRequestsWhoseEntriesItReplaces() {
        boot();
        submit(9, 1, "x");
        raft.commit();
        outcomes.clear();
        MemoryStorage.Image image = context.storageImage();
        context = new FakeContext();
        boot();
        submit(7, 1, "a");
        service.read(new ClientRequest(7, 2, bytes("")), outcomes::add);
        raft.reads.get(0).accept(new ReadIndex.Ready(1));
        copyToIncoming(new Snapshot(1, image), (MemoryStorage) context.storage());
        ((StateMachine) service).install(1, "incoming");
        assertThat(outcomes).containsExactly(LEADER_UNKNOWN, replied("x"));
    }

    @Test
    void theLogIsCompactedEachTimeItHasGrownByTheLimit() {
        options = ServiceOptions.DEFAULT.withCompactAfterBytes(200);
        boot();
        for (int i = 1; i <= 20; i++) {
            submit(7, i, "x".repeat(40));
            raft.commit();
        }
        int entryBytes = raft.log.get(0).size();
        int entriesPerCompaction = 200 / entryBytes;
        assertThat(raft.compactions).hasSizeBetween(20 / (entriesPerCompaction + 1), 20 / entriesPerCompaction);
        assertThat(raft.compactions).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aRestartDoesNotPostponeCompaction() {
        options = ServiceOptions.DEFAULT.withCompactAfterBytes(200);
        boot();
        int compactions = 0;
        for (int i = 1; i <= 20; i++) {
            submit(7, i, "x".repeat(40));
            raft.commit();
            compactions += raft.compactions.size();
            restart();
        }
        assertThat(compactions).isGreaterThanOrEqualTo(4);
    }

    // ---- 2D: reads without the log ---------------------------------------------------------------------------------

    @Test
    void aReadCompletesWhenItsIndexIsApplied() {
        boot();
        submit(7, 1, "a");
        service.read(new ClientRequest(8, 1, bytes("")), outcomes::add);
        raft.reads.get(0).accept(new ReadIndex.Ready(1));
        assertThat(outcomes).isEmpty();
        raft.commit();
        assertThat(outcomes).containsExactly(replied("a"), replied("a"));
        service.read(new ClientRequest(8, 2, bytes("")), outcomes::add);
        raft.reads.get(1).accept(new ReadIndex.Ready(1));
        assertThat(outcomes).hasSize(3).endsWith(replied("a"));
        assertThat(raft.log).hasSize(1);
    }

    @Test
    void aReadThatIsNotConfirmedFails() {
        boot();
        service.read(new ClientRequest(8, 1, bytes("")), outcomes::add);
        raft.reads.get(0).accept(new ReadIndex.NotLeader(Optional.of(new Address("n2"))));
        service.read(new ClientRequest(8, 2, bytes("")), outcomes::add);
        context.advance(2_000);
        raft.reads.get(1).accept(new ReadIndex.Ready(0));
        service.read(new ClientRequest(8, 3, bytes("")), outcomes::add);
        raft.becomeFollowerOf("n3");
        assertThat(outcomes).containsExactly(notLeader("n2"), new Outcome.TimedOut(), notLeader("n3"));
    }

    // ---- helpers ---------------------------------------------------------------------------------------------------

    private void boot() {
        List<Address> members = List.of(new Address("n1"), new Address("n2"), new Address("n3"));
        service = new ReplicaFactory()
                .create(
                        (config, machine, listener) -> raft = new FakeRaft(machine, listener),
                        members,
                        application,
                        options);
        service.start(context, new NoServices());
    }

    private void restart() {
        context = new FakeContext(new MemoryStorage(context.storageImage()), 1);
        boot();
    }

    private void submit(long clientId, long sequence, String command) {
        service.submit(new ClientRequest(clientId, sequence, bytes(command)), outcomes::add);
    }

    private static String textIn(ReplicatedService service) {
        return service.state().get(TextApplication.KEY).orElse(ByteString.EMPTY).toStringUtf8();
    }

    private static void copyToIncoming(Snapshot snapshot, MemoryStorage target) {
        try (Cursor records = snapshot.view().scan(StateMachine.KEYSPACE)) {
            while (records.hasNext()) {
                StoredRecord stored = records.next();
                target.write(Durability.RELAXED, WriteBatch.put("incoming", stored.key(), stored.value()));
            }
        }
    }

    private static Outcome replied(String reply) {
        return new Outcome.Replied(bytes(reply));
    }

    private static Outcome notLeader(String hint) {
        return new Outcome.NotLeader(Optional.of(new Address(hint)));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
