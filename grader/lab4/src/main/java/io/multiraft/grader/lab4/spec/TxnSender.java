// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.ShardLimits.DEADLINE_TOLERANCE;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.TxnRequestText;
import io.multiraft.grader.lab4.harness.ControlledNode;
import io.multiraft.grader.lab4.spec.TxnStep.Fate;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.sim.CallbackFailure;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import io.multiraft.txn.Buckets;
import io.multiraft.txn.TxnCoordinator;
import io.multiraft.txn.layer.TxnCommands;
import io.multiraft.txn.layer.TxnLayer;
import io.multiraft.txn.rpc.TxnReply;
import io.multiraft.txn.rpc.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The coordinator under test of one node. Its requests go straight to the buckets, unless a fault hits them. */
final class TxnSender implements Buckets {
    static final KvClientOptions OPTIONS = KvClientOptions.DEFAULT.withDeadline(Duration.ofSeconds(30));

    static final long DEADLINE_MICROS = OPTIONS.deadline().toNanos() / 1_000;

    private static final TxnReply NO_REPLY = TxnCommands.noReply("timeout");
    private static final int MAX_LISTED_EVENTS = 6;

    /** A client may have decided on an attempt in time, and then have been held up. */
    private static final int MAX_LATE_ATTEMPTS = 2;

    final ControlledNode node;
    private final ScriptedBuckets buckets;
    private final List<Runnable> held = new ArrayList<>();

    /** What has happened to requests since the story last said so, without repetitions. */
    private final Set<Text> newEvents = new LinkedHashSet<>();

    private final Set<Text> knownEvents = new HashSet<>();
    private TxnCoordinator coordinator;
    private Mishap mishap = Mishap.NONE;
    private String transaction = "T?";
    private int attemptCount;
    private int lateAttemptCount;
    private long lateFromMicros = Long.MAX_VALUE;
    private int requestCount;
    private boolean hasMissedReply;
    private boolean wasAborted;
    private boolean hasCrashed;

    TxnSender(ScriptedBuckets buckets, Address address) {
        this.buckets = buckets;
        this.node = new ControlledNode(buckets.simulation, address);
    }

    /** Called whenever the node starts. */
    void start(TxnLayer layer) {
        held.clear();
        hasCrashed = false;
        mishap = Mishap.NONE;
        coordinator = layer.coordinator(node.context(), this, OPTIONS);
    }

    TxnCoordinator coordinator() {
        return coordinator;
    }

    /** The next attempts belong to the transaction with this name. */
    void beginTransaction(String name) {
        buckets.analyze(model -> model.onTransaction(this));
        transaction = name;
        wasAborted = false;
        attemptCount = 0;
        lateAttemptCount = 0;
        lateFromMicros = buckets.simulation.nowMicros() + DEADLINE_MICROS + DEADLINE_TOLERANCE.value();
    }

    /** Begins to count requests. */
    void expect(Mishap next) {
        mishap = next;
        requestCount = 0;
        hasMissedReply = false;
        knownEvents.clear();
    }

    int requestCount() {
        return requestCount;
    }

    boolean hasMissedReply() {
        return hasMissedReply;
    }

    /** Whether a primary has replied ABORTED during the current transaction. */
    boolean wasAborted() {
        return wasAborted;
    }

    boolean hasCrashed() {
        return hasCrashed;
    }

    /** The client loses its coordinator. Its node is up again, so that requests in the network can still arrive. */
    void restartClient() {
        node.restart();
        hasCrashed = true;
    }

    boolean isHeld() {
        return !held.isEmpty() && !hasCrashed;
    }

    void resume(int requests) {
        mishap = requests > 0 ? new Mishap(Fate.DELAYED, requestCount + requests) : Mishap.NONE;
        List<Runnable> released = List.copyOf(held);
        held.clear();
        released.forEach(node::run);
    }

    boolean hasNewEvents() {
        return !newEvents.isEmpty();
    }

    /** A sentence about the requests since the last call; empty if there is nothing new. */
    Text takeNewEvents() {
        List<Text> shown = newEvents.stream().limit(MAX_LISTED_EVENTS).toList();
        Text more = newEvents.size() > MAX_LISTED_EVENTS ? Text.verbatim(" …") : Text.EMPTY;
        newEvents.clear();
        return shown.isEmpty() ? Text.EMPTY : Text.of("txn.sends", node.address(), Text.concat(Text.list(shown), more));
    }

    @Override
    public int bucketOf(ByteString key) {
        return buckets.bucketOf(key);
    }

    @Override
    public long newId() {
        if (buckets.simulation.nowMicros() > lateFromMicros && ++lateAttemptCount > MAX_LATE_ATTEMPTS) {
            // thrown here, it would count as an exception of the coordinator
            Text facts = Text.of("txn.late-attempts", node.address(), transaction);
            buckets.simulation.after(0, () -> {
                throw new Violation(Property.LIVENESS, facts);
            });
        }
        return buckets.newId(TxnRequestText.nameOfAttempt(transaction, attemptCount++));
    }

    @Override
    public void send(int bucket, TxnRequest request, Consumer<TxnReply> onReply) {
        if (bucket < 0
                || bucket >= buckets.count
                || TxnCommands.problemOf(request, bucket, buckets.count, KvLimits.DEFAULT)
                        .isPresent()) {
            throw CallbackFailure.of(Text.of("txn.invalid-request", FieldText.of(request), bucket));
        } else if (!hasCrashed) {
            requestCount++;
            boolean isHit = requestCount == mishap.request()
                    || (requestCount > mishap.request() && mishap.fate() == Fate.DELAYED);
            Exchange exchange = new Exchange(bucket, request, onReply);
            buckets.analyze(model -> model.onRequest(exchange));
            if (buckets.interceptor().isPresent()) {
                buckets.interceptor().get().accept(exchange);
            } else {
                exchange.begin(isHit ? mishap.fate() : Fate.DELIVERED);
            }
        }
    }

    /** A request and its reply. What sends or completes it must run as an event of the sender. */
    final class Exchange {
        final TxnSender sender = TxnSender.this;
        final int bucket;
        final TxnRequest request;
        private final Consumer<TxnReply> onReply;

        Exchange(int bucket, TxnRequest request, Consumer<TxnReply> onReply) {
            this.bucket = bucket;
            this.request = request;
            this.onReply = onReply;
        }

        Text name() {
            return Text.of("txn.request", node.address(), buckets.nameOf(request), ScriptedBuckets.addressOf(bucket));
        }

        private void begin(Fate fate) {
            if (fate != Fate.DELIVERED) {
                buckets.noteMishap(fate);
                addEvent(Text.of("txn.fate." + fate));
            }
            switch (fate) {
                case DELIVERED -> deliver();
                case DELAYED -> held.add(this::deliver);
                case LAST -> {
                    hasCrashed = true;
                    call(reply -> {});
                    buckets.simulation.after(1, node::crash);
                }
                case LOST -> held.add(this::giveUp);
                case UNANSWERED -> {
                    call(reply -> {});
                    held.add(this::giveUp);
                }
                case LATE -> {
                    giveUp();
                    held.add(this::deliverLate);
                }
            }
        }

        /** Delivers a request for whose reply nobody waits any more. */
        void deliverLate() {
            call(reply -> addEvent(Text.of("txn.arrives-late", reply.getStatus())));
        }

        void deliver() {
            if (buckets.isDown(bucket)) {
                giveUp();
            } else {
                call(this::complete);
            }
        }

        void call(Consumer<TxnReply> then) {
            buckets.lastRequests.put(bucket, this);
            KvCommand command = TxnCommands.wrap(TxnCommands.keyIn(bucket, buckets.count), request);
            buckets.call(node.context(), command, reply -> then.accept(TxnCommands.replyIn(reply)));
        }

        void giveUp() {
            hasMissedReply = true;
            node.context()
                    .setTimer("no-reply-" + buckets.newTimerNumber(), buckets.giveUpTime(), () -> complete(NO_REPLY));
        }

        private void complete(TxnReply reply) {
            addEvent(Text.verbatim(reply.getStatus()));
            wasAborted |= reply.getStatus() == TxnReply.Status.ABORTED;
            buckets.analyze(model -> model.onReply(this, reply));
            onReply.accept(reply);
        }

        private void addEvent(Text outcome) {
            Text exchange =
                    Text.of("txn.exchange", buckets.nameOf(request), ScriptedBuckets.addressOf(bucket), outcome);
            if (knownEvents.add(exchange)) {
                newEvents.add(exchange);
            }
        }
    }
}
