// SPDX-License-Identifier: Apache-2.0
package io.multiraft.txn.layer;

import com.google.protobuf.ByteString;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.TodoException;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.txn.TxnParticipant;
import io.multiraft.txn.rpc.Leftovers;
import io.multiraft.txn.rpc.Lock;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Wraps the store of lab 2. It passes the requests of transactions to a participant, and makes plain commands wait. */
public final class TxnStore implements Application<KvCommand> {
    /** Every client repeats a command after this error. It would give up after an error that it does not know. */
    private static final ByteString WAIT =
            KvReply.newBuilder().setError(ErrorCode.TIMEOUT).build().toByteString();

    private final Application<KvCommand> store;
    private final Supplier<TxnParticipant> participant;
    private final Consumer<ByteString> onActivity;

    /**
     * Creates a store.
     *
     * @param participant called whenever one is needed, so never in a store without transactions
     * @param onActivity gets a key of each bucket that executes a request, or in which a command waits
     */
    public TxnStore(
            Application<KvCommand> store, Supplier<TxnParticipant> participant, Consumer<ByteString> onActivity) {
        this.store = store;
        this.participant = participant;
        this.onActivity = onActivity;
    }

    /** What the store of lab 2 sees of {@code bucket}: its committed values, without locks and records. */
    public static State valuesOf(State bucket) {
        return new ValueView(bucket);
    }

    /** A page of the locks and records of {@code bucket}. The first cursor is empty. */
    public static Leftovers leftoversOf(StateReader bucket, ByteString cursor) {
        return new TxnTables(bucket).page(cursor);
    }

    @Override
    public KvCommand decode(ByteString command) {
        return store.decode(command);
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        Optional<TxnRequest> request = TxnCommands.requestIn(command);
        if (request.isPresent()) {
            onActivity.accept(command.getKey());
            return handle(request.get(), new StoredBucket(store, state));
        }
        Optional<ByteString> reply = intercept(command, state);
        return reply.isPresent()
                ? ExecutionResult.notRecorded(reply.get())
                : store.execute(command, new ValueView(state));
    }

    private ExecutionResult handle(TxnRequest request, StoredBucket bucket) {
        if (request.getExtra().equals(TxnCommands.OTHER_PROTOCOL)) {
            // a coordinator gets this reason only if another group has accepted its protocol
            TxnReply refusal = TxnCommands.refusal(TxnClient.MIXED_CODE).toBuilder()
                    .setProtocol(request.getProtocol())
                    .build();
            return new ExecutionResult(
                    TxnCommands.replyWith(refusal.toByteString()).toByteString(), true);
        }
        TxnReply reply = request.equals(TxnCommands.RELEASE)
                ? TxnReply.getDefaultInstance()
                : participant.get().handle(request, bucket);
        // even LOCKED is recorded: a delayed duplicate must not lock what its sender believes to be free
        boolean isRecorded = reply.getSerializedSize() <= TxnCommands.MAX_KEPT_REPLY_BYTES
                || bucket.hasChanged()
                || !TxnCommands.isRepeatable(request);
        return new ExecutionResult(
                TxnCommands.replyWith(StoredBucket.encode(reply)).toByteString(), isRecorded);
    }

    @Override
    public ByteString read(KvCommand command, StateReader state) {
        return intercept(command, state).orElseGet(() -> store.read(command, new ValueReader(state)));
    }

    /** The reply to a plain command that does not reach the store. */
    private Optional<ByteString> intercept(KvCommand command, StateReader state) {
        if (command.getOperation() == Operation.GET && command.getValue().startsWith(TxnCommands.INSPECTION)) {
            Leftovers page = inspect(state, command.getValue().substring(TxnCommands.INSPECTION.size()));
            return Optional.of(TxnCommands.replyWith(TxnCommands.INSPECTION.concat(page.toByteString()))
                    .toByteString());
        }
        Optional<Lock> lock = new TxnTables(state).lock(command.getKey());
        if (lock.isPresent() && mustWait(command, lock.get())) {
            onActivity.accept(command.getKey());
            return Optional.of(WAIT);
        }
        return Optional.empty();
    }

    private static Leftovers inspect(StateReader state, ByteString cursor) {
        try {
            return leftoversOf(state, cursor);
        } catch (UnsupportedOperationException | TodoException e) {
            if (new TxnTables(state).lockCount() > 0) {
                throw e;
            }
            return Leftovers.getDefaultInstance(); // without transactions, the state of a bucket need not support scans
        }
    }

    private boolean mustWait(KvCommand command, Lock lock) {
        try {
            return participant.get().mustWait(command, lock);
        } catch (TodoException e) {
            return true; // other code has taken the lock
        }
    }

    @Override
    public long sessionScope(KvCommand command) {
        return store.sessionScope(command);
    }

    @Override
    public void stateReplaced(StateReader state) {
        store.stateReplaced(new ValueReader(state));
    }
}
