// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.RunningCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.RaftStatus;
import io.multiraft.service.Application;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.storage.WriteBatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports the {@link EntryChanges} of one server. It stands between the service and the application, so it does not
 * depend on how the service stores the state.
 */
public final class ChangeRecorder {
    private final Consumer<NodeEffect> report;

    /** If the application keeps its state and writes to it between two entries, the write counts for the next entry. */
    private final List<WriteBatch.Operation> writes = new ArrayList<>();

    private final Map<EntryChanges.SessionKey, Optional<ByteString>> sessions = new LinkedHashMap<>();
    private RecordingState recording;
    private boolean wasExecuted;

    /** The entry that is being applied; 0 between entries. */
    private long index;

    private Supplier<Text> command;

    /** Creates the recorder of a server that is booting. */
    public ChangeRecorder(Consumer<NodeEffect> report) {
        this.report = report;
    }

    /** The application to pass to the service instead of {@code application}. */
    public <C> Application<C> observe(Application<C> application) {
        return new ObservedApplication<>(application);
    }

    /** The service to pass to a shard member instead of {@code service}. */
    public ReplicatedService observe(ReplicatedService service) {
        return new ObservedService(service);
    }

    /** Runs {@code apply}, in which the service applies an entry, and reports the changes. */
    public void apply(long entryIndex, Supplier<Text> entryCommand, Runnable apply) {
        finishEntry(); // a group of one server may apply the next entry from a callback of the previous one
        index = entryIndex;
        command = entryCommand;
        RunningCommand.apply(entryIndex, entryCommand, apply);
        finishEntry();
    }

    private void finishEntry() {
        if (index == 0) {
            return;
        }
        EntryChanges changes = new EntryChanges(
                index,
                command,
                wasExecuted,
                List.copyOf(writes),
                sessions.isEmpty() ? Map.of() : new LinkedHashMap<>(sessions));
        report.accept(new NodeEffect.Report(Observer.UNTRACED_REPORT, index, changes));
        writes.clear();
        sessions.clear();
        wasExecuted = false;
        index = 0;
    }

    /**
     * Executes a query of the grader, which is not in the log, and discards its writes. If there were any, the
     * application reloads its fields, or else the grader itself would make the servers differ.
     */
    static <C> ByteString probe(Application<C> application, C query, StateReader state) {
        List<WriteBatch.Operation> discarded = new ArrayList<>();
        ByteString reply = application
                .execute(query, new RecordingState(new ReadOnlyState(state), discarded))
                .reply();
        if (!discarded.isEmpty()) {
            application.stateReplaced(state);
        }
        return reply;
    }

    private RecordingState recordingOf(State state) {
        if (recording == null || !recording.wraps(state)) {
            recording = new RecordingState(state, writes);
        }
        return recording;
    }

    /** The reader of most services is their state, so code can cast it, and write outside the log. */
    private StateReader observeCasts(StateReader reader) {
        return reader instanceof State writable ? recordingOf(writable) : reader;
    }

    private final class ObservedService implements ReplicatedService {
        private final ReplicatedService service;

        ObservedService(ReplicatedService service) {
            this.service = service;
        }

        @Override
        public StateReader state() {
            return observeCasts(service.state());
        }

        @Override
        public void start(NodeContext context, Services services) {
            service.start(context, services);
        }

        @Override
        public void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
            service.submit(request, onOutcome);
        }

        @Override
        public void proposeInternal(ByteString encoded, Consumer<Outcome> onOutcome) {
            service.proposeInternal(encoded, onOutcome);
        }

        @Override
        public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
            service.read(request, onOutcome);
        }

        @Override
        public RaftStatus status() {
            return service.status();
        }
    }

    private final class ObservedApplication<C> implements Application<C> {
        private final Application<C> application;

        ObservedApplication(Application<C> application) {
            this.application = application;
        }

        @Override
        public ExecutionResult execute(C decoded, State state) {
            if (index == 0) {
                return application.execute(decoded, state);
            }
            wasExecuted = true;
            RecordingState observed = recordingOf(state);
            ExecutionResult result = application.execute(decoded, observed);
            observed.moveSessionChangesTo(sessions);
            return result;
        }

        @Override
        public C decode(ByteString encoded) {
            return application.decode(encoded);
        }

        @Override
        public ByteString read(C decoded, StateReader state) {
            return application.read(decoded, observeCasts(state));
        }

        @Override
        public long sessionScope(C decoded) {
            return application.sessionScope(decoded);
        }

        @Override
        public void stateReplaced(StateReader state) {
            application.stateReplaced(observeCasts(state));
        }
    }
}
