// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import static io.multiraft.shard.rpc.BucketStatus.PULLING;
import static io.multiraft.shard.rpc.BucketStatus.SERVING;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.diagnosis.Suspicions.Harm;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.raft.StateMachine;
import io.multiraft.shard.rpc.BucketStatus;
import io.multiraft.shard.rpc.ShardRequest;
import io.multiraft.storage.StoredRecord;
import io.multiraft.storage.WriteBatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the first wrong action in a failed run of steps 4A to 4D, or else what the run is waiting for. */
public final class ShardAnalyzer implements RunAnalyzer {
    private static final Pattern RULE_OF_RAFT = Pattern.compile("1[A-Z]\\.\\d+|general\\.same-log");

    private record RequestId(Address server, long id) {}

    /** A request, with the view of its receiver when it arrived. */
    private record PendingRequest(HandledEvent arrival, ServerView receiver) {

        Message message() {
            return arrival.message().orElseThrow();
        }
    }

    private enum ChangeKind {
        WRITE,
        ARRIVAL,
        /** Of keys that the group had while it waited for the bucket. */
        REMOVAL,
        OTHER
    }

    /** An event in which a group has changed a bucket. */
    private record Change(HandledEvent event, ChangeKind kind) {
        boolean canBeOriginOf(Finding finding) {
            return ((kind == ChangeKind.WRITE || kind == ChangeKind.ARRIVAL)
                            && finding.facts().has(ShardTrait.ABOUT_CONTENT))
                    || (kind == ChangeKind.ARRIVAL && finding.facts().has(ShardTrait.ABOUT_SESSIONS));
        }

        /** If this is the latest change, a read returns what has arrived. After a write, it may just be stale. */
        boolean explainsWrongRead(Finding finding) {
            return kind == ChangeKind.ARRIVAL && finding.facts().has(ShardTrait.WRONG_READ);
        }
    }

    private final Simulation simulation;
    private final RunFacts run;
    private final Suspicions suspicions = new Suspicions();
    private final Origins origins = new Origins();
    private final Map<RequestId, PendingRequest> pendingRequests = new HashMap<>();
    private final ListMultimap<Integer, Change> changes = ArrayListMultimap.create();
    private final Set<List<Object>> knownStatuses = new HashSet<>();
    private final WriteChecks writes;
    private HandledEvent lastEvent;

    public ShardAnalyzer(Simulation simulation) {
        this.simulation = simulation;
        this.run = new RunFacts(simulation);
        this.writes = new WriteChecks(run, suspicions);
    }

    @Override
    public void onEvent(HandledEvent event) {
        lastEvent = event;
        suspicions.begin(event);
        origins.begin(event);
        Address node = event.node().address();
        Optional<Rpc> received = event.message()
                .flatMap(message -> message.isReply()
                        ? Rpc.parse(message.request(), Optional.of(message.payload()))
                        : Rpc.parse(message, Optional.empty()));
        received.ifPresent(run::onReceived);
        received.ifPresent(origins::onReceived);
        if (event.input() instanceof NodeEvent.Start) {
            pendingRequests.keySet().removeIf(id -> id.server.equals(node));
        }

        Optional<ServerView> before = run.viewOf(node);
        if (received.isPresent() && event.input() instanceof NodeEvent.Request request) {
            onArrival(received.get(), new RequestId(node, request.requestId()));
        }
        if (mayChangeState(event) && ConfigHistory.gidOf(node) != 0) {
            updateView(event);
        }
        boolean passesOn = received.filter(
                        rpc -> rpc.isForwarded() && rpc.reply().isPresent())
                .isPresent();
        for (NodeEffect effect : event.effects()) {
            if (effect instanceof NodeEffect.Call call) {
                Rpc.parse(node, call.to(), call.method(), call.payload(), Optional.empty())
                        .ifPresent(this::onRequest);
            } else if (effect instanceof NodeEffect.Reply reply) {
                Optional.ofNullable(pendingRequests.remove(new RequestId(node, reply.requestId())))
                        .ifPresent(request -> onReply(request, reply, passesOn, before));
            }
        }
    }

    /** If the test plays Raft, a task applies each entry. */
    private static boolean mayChangeState(HandledEvent event) {
        return event.input() instanceof NodeEvent.Start
                || event.input() instanceof NodeEvent.Task
                || event.effects().stream().anyMatch(effect -> effect instanceof NodeEffect.Applied)
                || installsSnapshot(event);
    }

    private static boolean installsSnapshot(HandledEvent event) {
        return event.input() instanceof NodeEvent.Task task
                ? task.name().endsWith("snapshot")
                : event.effects().stream()
                        .anyMatch(effect -> effect instanceof NodeEffect.Report report
                                && report.kind().equals("installed"));
    }

    private void updateView(HandledEvent event) {
        Address server = event.node().address();
        ServerView after =
                ServerView.read(event.node(), simulation.nowMicros(), run).orElse(null);
        ServerView before = after == null ? run.views.remove(server) : run.views.put(server, after);
        if (before == null || after == null || !run.configs.knows(after.version())) {
            return;
        }
        boolean isReplaced = event.input() instanceof NodeEvent.Start || installsSnapshot(event);
        for (int bucket = 0; bucket < run.configs.bucketCount() && !isReplaced; bucket++) {
            if (before.data().isPresent() && after.data().isPresent()) {
                new DataChecks(run, suspicions, before, after, bucket).check();
                if (after.status(bucket) == PULLING) {
                    onPulling(event, bucket, before.data().get(), after.data().get());
                }
            }
            BucketStatus status = after.status(bucket);
            if (before.status(bucket) != status
                    && knownStatuses.add(List.of(after.gid(), bucket, after.version(), status))) {
                changes.put(
                        bucket,
                        new Change(
                                event,
                                status == SERVING && after.version() > 1 ? ChangeKind.ARRIVAL : ChangeKind.OTHER));
            }
        }
        if (before.version() != after.version() || !before.buckets().equals(after.buckets())) {
            new StatusChecks(run, suspicions, before, isReplaced).check(after);
        }
    }

    /** One event can apply several entries, and so remove a key that it has just stored. */
    private void onPulling(HandledEvent event, int bucket, ServerView.Data before, ServerView.Data after) {
        Stream<ClientData.Item> stored = Streams.stream(Iterables.filter(event.effects(), NodeEffect.Write.class))
                .flatMap(write -> Streams.stream(Iterables.filter(write.batch().operations(), WriteBatch.Put.class)))
                .filter(put -> put.keyspace().equals(StateMachine.KEYSPACE))
                .flatMap(put -> run.clientData.recognise(new StoredRecord(put.key(), put.value())).stream())
                .filter(item -> run.configs.bucketOf(item.key()) == bucket);
        if (Stream.concat(before.items().get(bucket).stream(), stored)
                .anyMatch(item -> !after.hasKey(bucket, item.key()))) {
            changes.put(bucket, new Change(event, ChangeKind.REMOVAL));
        } else if (!before.items().get(bucket).equals(after.items().get(bucket))) {
            changes.put(bucket, new Change(event, ChangeKind.OTHER));
        }
    }

    private void onArrival(Rpc rpc, RequestId id) {
        run.viewOf(id.server).ifPresent(view -> pendingRequests.put(id, new PendingRequest(lastEvent, view)));
        if (lastEvent.effects().stream().noneMatch(NodeEffect.Reply.class::isInstance)) {
            writes.onAccepted(rpc);
        }
    }

    private void onRequest(Rpc rpc) {
        run.onSent(rpc, lastEvent);
        origins.onSent(rpc);
        checksOf(rpc, rpc.caller()).filter(checks -> !rpc.isForwarded()).ifPresent(MessageChecks::checkRequest);
    }

    /** A reply that a server only {@code passesOn} says nothing about its own state. */
    private void onReply(
            PendingRequest request, NodeEffect.Reply reply, boolean passesOn, Optional<ServerView> before) {
        Rpc.parse(request.message(), Optional.of(reply.payload())).ifPresent(rpc -> {
            run.onSent(rpc, lastEvent);
            if (!passesOn) {
                checksOf(rpc, rpc.callee()).ifPresent(checks -> checks.checkReply(request.receiver.version()));
                run.viewOf(rpc.callee()).ifPresent(view -> checkCommand(rpc, request.receiver, view));
                before.ifPresent(old -> writes.checkReply(rpc, lastEvent, old));
            }
        });
    }

    private Optional<MessageChecks> checksOf(Rpc rpc, Address sender) {
        return run.viewOf(sender)
                .filter(view -> run.configs.knows(view.version()))
                .flatMap(view ->
                        rpc.handover().map(handover -> new MessageChecks(run, suspicions, view, rpc, handover)));
    }

    private void checkCommand(Rpc rpc, ServerView atArrival, ServerView now) {
        if (!(rpc.request() instanceof ShardRequest request && rpc.reply().orElseThrow() instanceof KvReply reply)) {
            return;
        }
        int bucket = run.configs.bucketOf(request.getCommand().getKey());
        boolean isRead = request.getCommand().getOperation() == Operation.GET;
        boolean isExecuted = reply.getError() == ErrorCode.OK || reply.getError() == ErrorCode.NO_SUCH_KEY;
        boolean isUnchanged = atArrival.version() == now.version() && atArrival.status(bucket) == now.status(bucket);
        Text facts = Text.of(
                "diagnosis.wrong-command-reply",
                now.server(),
                reply.getError(),
                request.getCommand().getOperation(),
                bucket,
                now.status(bucket));
        if (isExecuted && !isRead) {
            changes.put(bucket, new Change(lastEvent, ChangeKind.WRITE));
        } else if (isUnchanged && isExecuted && now.status(bucket) != SERVING) {
            suspicions.add(
                    bucket,
                    Harm.WRONG_DATA,
                    rpc.action(),
                    facts.breaking(now.status(bucket) == PULLING ? "4B.12" : "4A.5"));
        } else if (isUnchanged && reply.getError() == ErrorCode.WRONG_GROUP && now.status(bucket) == SERVING) {
            // before step 4C, a group may reject all commands while it waits for a bucket
            suspicions.add(
                    bucket,
                    Harm.STALL,
                    rpc.action(),
                    facts.breaking(ruleOfService(now, bucket)),
                    finding ->
                            atArrival.bucketsThatAre(PULLING).isEmpty() || finding.property() == Property.AVAILABILITY);
        }
    }

    /** The rule by which a server must execute the commands on a bucket that it reports as SERVING. */
    private String ruleOfService(ServerView view, int bucket) {
        if (view.bucketsThatAre(PULLING).isEmpty()) {
            return "4A.5";
        }
        return run.configs.owner(view.version() - 1, bucket) == view.gid() ? "4C.1" : "4C.2";
    }

    @Override
    public Optional<Diagnosis> explain(Finding finding) {
        // a bug in Raft is about single servers
        boolean isOfRaft = finding.reportedRules().stream().anyMatch(RULE_OF_RAFT.asMatchPredicate())
                && finding.property() != Property.LIVENESS;
        return isOfRaft ? Optional.empty() : Optional.of(diagnose(finding));
    }

    private Diagnosis diagnose(Finding finding) {
        List<Integer> buckets = bucketsIn(finding);
        Optional<Stalls.Stall> stall = new Stalls(simulation, run, finding, buckets).find();
        // no mistake with a bucket explains an exception, or that an idle group adopts no configuration
        boolean isUnrelated = finding.property() == Property.CRASH
                || (buckets.isEmpty()
                        && (stall.filter(found -> found.bucket().isEmpty()).isPresent()
                                || !(Harm.STALL.fits(finding)
                                        || Harm.GARBAGE.fits(finding)
                                        || finding.rules().isEmpty())));
        Optional<Suspicions.Suspicion> first = isUnrelated ? Optional.empty() : suspicions.firstFor(finding, buckets);
        Optional<Integer> bucket = first.map(Suspicions.Suspicion::bucket)
                .or(() -> stall.flatMap(Stalls.Stall::bucket))
                .or(() -> buckets.stream().findFirst());
        List<Change> history = Lists.reverse(bucket.map(changes::get).orElse(List.of()));
        Optional<Integer> origin = history.stream()
                .filter(change -> change.canBeOriginOf(finding) && change.event.number() < lastEvent.number())
                .findFirst()
                .or(() -> history.stream().findFirst().filter(latest -> latest.explainsWrongRead(finding)))
                .flatMap(change -> change.event.position())
                .or(() -> origins.of(
                        finding,
                        pendingRequests.values().stream()
                                .map(PendingRequest::arrival)
                                .toList()));
        return new Diagnosis(
                bucket,
                first.map(Suspicions.Suspicion::action).or(() -> stall.flatMap(Stalls.Stall::cause)),
                stall.map(Stalls.Stall::action),
                origin,
                positionsOf(history));
    }

    /** Removals come first. Of consecutive writes, the latest one is enough. */
    private static List<Integer> positionsOf(List<Change> history) {
        Stream<Change> removals = history.stream().filter(change -> change.kind == ChangeKind.REMOVAL);
        Stream<Change> all = IntStream.range(0, history.size())
                .filter(i -> i == 0
                        || history.get(i).kind != ChangeKind.WRITE
                        || history.get(i - 1).kind != ChangeKind.WRITE)
                .mapToObj(history::get);
        return Stream.concat(removals, all)
                .flatMap(change -> change.event.position().stream())
                .distinct()
                .toList();
    }

    private List<Integer> bucketsIn(Finding finding) {
        List<Integer> named = finding.valuesOf(Argument.Type.BUCKET)
                .filter(Long.class::isInstance)
                .map(bucket -> ((Long) bucket).intValue())
                .toList();
        return named.isEmpty() && !run.views.isEmpty()
                ? keysIn(finding).map(run.configs::bucketOf).toList()
                : named;
    }

    static Stream<ByteString> keysIn(Finding finding) {
        return finding.valuesOf(Argument.Type.KEY)
                .map(key -> ByteString.copyFromUtf8(key.toString().replaceAll("^\"|\"$", "")));
    }
}
