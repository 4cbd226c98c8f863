// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.load.ForwardingApplication;
import io.multiraft.grader.load.ForwardingService;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.RunningCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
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

    /** The writes of the current entry. A write between two entries counts for the next one. */
    private final List<WriteBatch.Operation> writes = new ArrayList<>();

    private final Map<EntryChanges.SessionKey, Optional<ByteString>> sessions = new LinkedHashMap<>();
    private Consumer<WriteBatch.Operation> onWrite = _ -> {};
    private RecordingState recording;
    private boolean wasExecuted;

    /** The entry that is being applied; 0 between entries. */
    private long index;

    private Supplier<Text> command;

    /** Creates the recorder of a server that is booting. */
    public ChangeRecorder(Consumer<NodeEffect> report) {
        this.report = report;
    }

    /** Also shows each write of the application to {@code listener}, as it happens. Call this before the server starts. */
    public void onWrite(Consumer<WriteBatch.Operation> listener) {
        onWrite = listener;
    }

    /** The application to pass to the service instead of {@code application}. */
    public <C> Application<C> observe(Application<C> application) {
        return new ObservedApplication<>(application);
    }

    /** The service to pass to a shard member instead of {@code service}. */
    public ReplicatedService observe(ReplicatedService service) {
        return new ObservedService(service, this);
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
    public static <C> ByteString probe(Application<C> application, C query, StateReader state) {
        return CallRecorder.inspect(() -> executeWithoutWrites(application, query, state));
    }

    private static <C> ByteString executeWithoutWrites(Application<C> application, C query, StateReader state) {
        List<WriteBatch.Operation> discarded = new ArrayList<>();
        ByteString reply = application
                .execute(query, new RecordingState(new ReadOnlyState(state), discarded::add))
                .reply();
        if (!discarded.isEmpty()) {
            application.stateReplaced(state);
        }
        return reply;
    }

    private RecordingState recordingOf(State state) {
        if (recording == null || !recording.wraps(state)) {
            recording = new RecordingState(state, onWrite.andThen(writes::add));
        }
        return recording;
    }

    /** Wraps a reader that is also a {@link State}, so that writes are recorded even if the code casts it. */
    private StateReader observeCasts(StateReader reader) {
        return reader instanceof State writable ? recordingOf(writable) : reader;
    }

    private record ObservedService(ReplicatedService service, ChangeRecorder recorder) implements ForwardingService {
        @Override
        public StateReader state() {
            return recorder.observeCasts(service.state());
        }
    }

    private final class ObservedApplication<C> extends ForwardingApplication<C> {
        ObservedApplication(Application<C> application) {
            super(application);
        }

        @Override
        public ExecutionResult execute(C decoded, State state) {
            if (index == 0) {
                return super.execute(decoded, state);
            }
            wasExecuted = true;
            RecordingState observed = recordingOf(state);
            ExecutionResult result = super.execute(decoded, observed);
            observed.moveSessionChangesTo(sessions);
            return result;
        }

        @Override
        public ByteString read(C decoded, StateReader state) {
            return super.read(decoded, observeCasts(state));
        }

        @Override
        public void stateReplaced(StateReader state) {
            super.stateReplaced(observeCasts(state));
        }
    }
}
