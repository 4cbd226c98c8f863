// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.ShardLimits.DEADLINE_TOLERANCE;
import static io.multiraft.grader.check.shard.ShardLimits.LOCK_REQUESTS_PER_SECOND;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.txn.TxnHistoryChecker;
import io.multiraft.grader.check.txn.TxnText;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.lab4.harness.ControlledNode;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.layer.TxnLayer;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The clients of a {@link TxnModelTest}. Their results are judged as they arrive, and as a history. */
final class TxnCalls {

    private final ScriptedBuckets buckets;
    private final Simulation simulation;
    private final TxnLayer layer;
    private final TxnHistoryChecker history = new TxnHistoryChecker();
    private final List<TxnSender> clients = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();

    private static final class Call {
        private final String name;
        private final TxnSender client;
        private final long startMicros;

        /** For a plain command, the transaction that does the same. */
        private final Transaction transaction;

        /** The limit that it exceeds; 0 if it exceeds none. */
        private int limitBytes;

        private boolean isPlain;
        private boolean isEventful;
        private boolean isTold;
        private Optional<Object> result = Optional.empty();

        Call(int index, TxnSender client, Transaction transaction, long startMicros) {
            this.name = "T" + (index + 1);
            this.client = client;
            this.transaction = transaction;
            this.startMicros = startMicros;
        }

        boolean isWaiting() {
            return result.isEmpty() && !client.hasCrashed();
        }
    }

    TxnCalls(ScriptedBuckets buckets, TxnLayer layer) {
        this.buckets = buckets;
        this.simulation = buckets.simulation;
        this.layer = layer;
    }

    List<TxnSender> clients() {
        return clients;
    }

    private Call newCall(Transaction transaction) {
        TxnSender client = clients.stream()
                .filter(each -> !each.hasCrashed()
                        && !each.isHeld()
                        && calls.stream().noneMatch(call -> call.client == each && call.isWaiting()))
                .findFirst()
                .orElseGet(this::newClient);
        Call call = new Call(calls.size(), client, transaction, simulation.nowMicros());
        calls.add(call);
        return call;
    }

    private TxnSender newClient() {
        TxnSender client = new TxnSender(buckets, new Address("c" + (clients.size() + 1)));
        clients.add(client);
        client.node.boot((context, services) -> client.start(layer));
        return client;
    }

    /** Returns the client that executes {@code transaction}. */
    TxnSender begin(Transaction transaction, Mishap mishap, int limitBytes, Consumer<Text> story) {
        Call call = newCall(transaction);
        call.limitBytes = limitBytes;
        call.isEventful = !mishap.equals(Mishap.NONE) || buckets.interceptor().isPresent();
        call.client.beginTransaction(call.name);
        call.client.expect(mishap);
        story.accept(Text.of("txn.begins", call.client.node.address(), call.name, TxnText.of(transaction)));
        int index = history.recordCall(clients.indexOf(call.client) + 1, transaction, call.startMicros);
        call.client.node.call(
                index,
                transaction,
                onResult -> call.client
                        .coordinator()
                        .execute(
                                transaction,
                                onResult.andThen(result ->
                                        buckets.analyze(model -> model.onResult(call.client, transaction, result)))),
                result -> {
                    require(
                            call.result.isEmpty(),
                            Property.PROTOCOL,
                            () -> Text.of(
                                    "txn.second-result", call.client.node.address(), call.name, TxnText.of(result)));
                    call.result = Optional.of(result);
                    call.isEventful |= !(result instanceof TxnResult.Committed);
                    history.recordReturn(index, result, simulation.nowMicros());
                    judge(call, result);
                });
        return call.client;
    }

    void begin(KvCommand command, Consumer<Text> story) {
        TxnOperation.Kind kind =
                TxnOperation.Kind.valueOf(command.getOperation().name());
        Call call = newCall(Transaction.EMPTY.with(
                kind, command.getKey(), Optional.of(command.getValue()).filter(value -> !value.isEmpty())));
        call.isPlain = true;
        ControlledNode node = call.client.node;
        story.accept(Text.of("txn.begins-plain", node.address(), call.name, TxnText.of(call.transaction)));
        int index = history.recordCall(clients.indexOf(call.client) + 1, command, call.startMicros);
        node.<KvResult>call(command, onResult -> repeat(node.context(), command, onResult), result -> {
            call.result = Optional.of(result);
            history.recordReturn(index, result, simulation.nowMicros());
        });
    }

    private void repeat(NodeContext context, KvCommand command, Consumer<KvResult> onResult) {
        buckets.call(context, command, reply -> {
            switch (reply.getError()) {
                case OK ->
                    onResult.accept(
                            command.getOperation() == Operation.GET
                                    ? new KvResult.Found(reply.getValue())
                                    : new KvResult.Done());
                case NO_SUCH_KEY -> onResult.accept(new KvResult.NoSuchKey());
                default ->
                    context.setTimer("plain", TxnSender.OPTIONS.backoff(), () -> repeat(context, command, onResult));
            }
        });
    }

    /**
     * Checks that the client has a reason for the kind of its result. The check of the history cannot do this, because
     * it accepts any transaction that gives up.
     */
    private void judge(Call call, TxnResult result) {
        Address client = call.client.node.address();
        if (call.limitBytes > 0) {
            require(
                    result.equals(new TxnResult.TooLarge(call.limitBytes)),
                    Property.SIZE_BUDGET,
                    () -> Text.of("txn.limit-ignored", client, call.name, call.limitBytes >> 10));
        } else if (result instanceof TxnResult.Aborted || result instanceof TxnResult.Unknown) {
            // a client need not begin a pause that would end after the deadline
            long earliest = TxnSender.DEADLINE_MICROS - DEADLINE_TOLERANCE.value();
            boolean isLate = simulation.nowMicros() - call.startMicros >= earliest;
            require(
                    call.client.hasMissedReply() || isLate,
                    Property.LIVENESS,
                    () -> Text.of("txn.gives-up-early", client, call.name)
                            .breaking(call.client.wasAborted() ? "4G.6" : "4F.5"));
        } else {
            require(
                    result instanceof TxnResult.Committed || result instanceof TxnResult.ConditionFailed,
                    Property.PROTOCOL,
                    () -> Text.of("txn.within-limits", client, call.name));
        }
    }

    /** The results since the last call, and the requests of clients for which not everything has gone smoothly. */
    List<Text> takeNewEvents() {
        List<Text> newEvents = new ArrayList<>();
        for (Call call : calls) {
            if (!call.isTold) {
                Text requests = call.client.takeNewEvents();
                newEvents.add(call.isEventful || call.result.isEmpty() ? requests : Text.EMPTY);
                call.result.ifPresent(
                        result -> newEvents.add(Text.of("txn.returns", call.name, ResultText.of(result))));
                call.isTold = call.result.isPresent();
            }
        }
        clients.forEach(client -> newEvents.add(client.takeNewEvents()));
        return newEvents;
    }

    long waitingCount() {
        return calls.stream().filter(Call::isWaiting).count();
    }

    /** {@code rule} demands that each call has its result after so many {@code seconds}. */
    void requireResults(long seconds, String rule) {
        List<Call> waiting = calls.stream().filter(Call::isWaiting).toList();
        require(
                waiting.isEmpty(),
                Property.LIVENESS,
                () -> Text.of(
                                "txn.no-result",
                                waiting.get(0).client.node.address(),
                                Text.list(
                                        waiting.stream().map(call -> call.name).toList()),
                                seconds)
                        .breaking(rule));
    }

    /** Called after the deadline. Requires that the clients have paused between their requests and have given up. */
    void requirePatientEnd(long seconds) {
        for (Call call : calls) {
            Address client = call.client.node.address();
            require(
                    call.client.requestCount() <= LOCK_REQUESTS_PER_SECOND.value() * seconds,
                    Property.RPC_BUDGET,
                    () -> Text.of(
                            "txn.no-pause",
                            client,
                            call.client.requestCount() / seconds,
                            LOCK_REQUESTS_PER_SECOND.value()));
            require(
                    !call.isWaiting() || call.isPlain || call.client.isHeld(),
                    Property.LIVENESS,
                    () -> Text.of("txn.deadline-ignored", client, call.name));
        }
    }

    private Stream<TxnOperation> writes() {
        return calls.stream().flatMap(TxnCalls::writesOf);
    }

    private static Stream<TxnOperation> writesOf(Call call) {
        return call.transaction.operations().stream().filter(ParticipantModel::writes);
    }

    /** The keys of all calls. */
    List<ByteString> keys() {
        return calls.stream()
                .flatMap(call -> call.transaction.operations().stream())
                .map(TxnOperation::getKey)
                .distinct()
                .toList();
    }

    void checkHistory() {
        history.check();
    }

    /**
     * Fails if a store has ever held a value of a transaction whose condition failed. Exports read the store of lab 2,
     * and would see such a value even if no client does.
     */
    void requireOnlyCommittedValuesStored() {
        for (Call call : calls) {
            if (call.result.orElse(null) instanceof TxnResult.ConditionFailed) {
                writesOf(call)
                        .filter(this::isRecognizable)
                        .forEach(write -> require(
                                !buckets.everStored(write.getKey()).contains(write.getValue()),
                                Property.PROTOCOL,
                                () -> Text.of(
                                        "txn.uncommitted-stored",
                                        ScriptedBuckets.addressOf(buckets.bucketOf(write.getKey())),
                                        TxnText.of(List.of(write)),
                                        call.name)));
            }
        }
    }

    private boolean isRecognizable(TxnOperation write) {
        return write.hasValue()
                && writes().filter(other -> other.getKey().equals(write.getKey()))
                                .count()
                        == 1;
    }
}
