// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.shard.HandoverMessages.handoverOf;
import static io.multiraft.grader.check.shard.HandoverMessages.isRequest;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.multiraft.config.Config;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.shard.RepeatedChunks;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.lab4.spec.ShardStep.Delete;
import io.multiraft.grader.lab4.spec.ShardStep.Pull;
import io.multiraft.grader.lab4.spec.ShardStep.RepeatRequest;
import io.multiraft.grader.lab4.spec.ShardStep.Reply;
import io.multiraft.grader.lab4.spec.ShardStep.ReplyToAll;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.DeleteReply;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.PullReply;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.shard.rpc.PushReply;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Plays the other groups of a {@link ShardModelTest}, which send requests to the group under test and reply. */
final class ScriptedNeighbours implements Observer {
    /** A leader may miss OK replies, so it may repeat a Delete request if at most this many were sent. */
    private static final int MAX_CONFIRMATIONS = 2;

    /** A leader may ignore a reply that takes longer, because it may have given up the request. */
    private static final long PROMPT_REPLY = 120 * MILLI;

    /** By method: the rule that says where to send the request. */
    private static final Map<String, String> RULES_OF_REQUESTS =
            Map.of("Pull", "4B.13", "Push", "4B.13", "Delete", "4D.8");

    /** A reply of a neighbour that has not arrived yet. */
    private record LateReply(Message request, MessageLite reply, Text text) {}

    /** A request of a neighbour that can arrive again. */
    private record SentRequest(NeighbourGroup sender, MessageLite request) {}

    private final ShardModelTest test;
    private final GroupUnderTest group;
    private final ShardJudge judge;
    private final List<Config> history;
    private final List<NeighbourGroup> neighbours = new ArrayList<>();
    private final List<SentRequest> sentRequests = new ArrayList<>();
    private final List<LateReply> lateReplies = new ArrayList<>();

    /** When the group received a prompt OK to a Delete request after the last step, by the content of the request. */
    private final SetMultimap<ByteString, Long> confirmations = HashMultimap.create();

    private final ScriptedPushes pushes;
    private final RepeatedChunks repeatedChunks = new RepeatedChunks();
    private final FormerAddresses formerAddresses;
    private boolean areDown;
    private long requestCount;
    private long deleteCount;
    private long queryCount;

    private boolean omitsRepetitions;
    private boolean countsConfirmations;

    ScriptedNeighbours(ShardModelTest test) {
        this.test = test;
        this.group = test.group;
        this.judge = test.judge;
        this.history = test.history;
        this.pushes = new ScriptedPushes(test, group, judge);
        this.formerAddresses = new FormerAddresses(test, judge, history);
    }

    /** Adds a neighbour, and returns its addresses. */
    List<Address> add(long gid) {
        NeighbourGroup neighbour = new NeighbourGroup(gid);
        neighbours.add(neighbour);
        return addServers(neighbour, group.servers().size(), "");
    }

    /** Replaces the servers of a neighbour by {@code count} others, and returns them. The next version must list them. */
    List<Address> changeAddresses(Pick neighbour, int count) {
        formerAddresses.add(pick(neighbour));
        return addServers(pick(neighbour), count, "b");
    }

    private List<Address> addServers(NeighbourGroup neighbour, int count, String suffix) {
        List<ScriptedPeer> servers = IntStream.rangeClosed(1, count)
                .mapToObj(number ->
                        test.simulation.addScriptedPeer(new Address("g" + neighbour.gid() + "-" + number + suffix)))
                .toList();
        servers.forEach(server -> server.onReply(reply -> receive(neighbour, reply)));
        neighbour.moveTo(servers);
        return neighbour.addresses();
    }

    NeighbourGroup first() {
        return neighbours.get(0);
    }

    NeighbourGroup pick(Pick neighbour) {
        return neighbour.from(neighbours);
    }

    List<NeighbourGroup> groups() {
        return neighbours;
    }

    /** The chunks that were pulled, in either direction. */
    RepeatedChunks repeatedChunks() {
        return repeatedChunks;
    }

    ScriptedPushes pushes() {
        return pushes;
    }

    /** The number of requests that the group has sent to its neighbours. */
    long requestCount() {
        return requestCount;
    }

    /** The number of Delete requests among these. */
    long deleteCount() {
        return deleteCount;
    }

    /** The number of requests that the group has sent to the config server. */
    long queryCount() {
        return queryCount;
    }

    /** From now on, the transcript leaves out repeated requests with the reply NOT_YET. */
    void omitRepetitions() {
        omitsRepetitions = true;
    }

    /** From now on, the group must stop repeating a Delete request to which it has received OK. */
    void countConfirmations() {
        countsConfirmations = true;
    }

    /** From now on, the requests to one server of each neighbour are lost. */
    void crash(Pick server) {
        List<Address> crashed =
                neighbours.stream().map(neighbour -> neighbour.crash(server)).toList();
        test.record(Text.of("shard-spec.neighbour-servers-crash", Text.list(crashed)));
    }

    /** While they are down, the neighbours reply to no request by themselves. */
    void setDown(boolean down) {
        areDown = down;
    }

    /** Hands each request of the group to the neighbour that will reply to it. */
    @Override
    public void onSend(Message message) {
        if (message.isReply() || group.server(message.from()).isEmpty()) {
            return;
        }
        if (message.to().equals(ScriptedConfigServer.ADDRESS)) {
            queryCount++;
        } else if (group.server(message.to()).isEmpty()) {
            requestCount++;
            deleteCount += message.methodName().equals("Delete") ? 1 : 0;
            NeighbourGroup neighbour = neighbours.stream()
                    .filter(each -> each.hasServer(message.to()))
                    .findFirst()
                    .orElseThrow(() -> new Violation(
                            Property.PROTOCOL,
                            Text.of("shard-spec.unknown-receiver", message.from(), message.to())
                                    .breaking(RULES_OF_REQUESTS.getOrDefault(message.methodName(), "4A.5"))));
            if (!neighbour.hasCrashed(message.to())) {
                accept(neighbour, message);
            }
        }
    }

    /**
     * Receives a request for a neighbour. A request of a handover waits until a step replies to it. A Status request is
     * answered at once, because no test is about it.
     */
    private void accept(NeighbourGroup neighbour, Message request) {
        switch (request.methodName()) {
            case "Pull", "Push", "Delete" -> {
                if (!formerAddresses.isLost(request)) {
                    pushes.observe(request);
                    checkRepeatedDelete(request);
                    neighbour.requests().add(request);
                }
            }
            case "Status" -> {
                MessageLite status = neighbour.status(request, history);
                if (!areDown) {
                    test.simulation.after(MILLI, () -> send(request, status));
                }
            }
            default ->
                throw new Violation(
                        Property.PROTOCOL,
                        Text.of("shard-spec.other-request", request.from(), request.methodName(), request.to()));
        }
    }

    private void send(Message request, MessageLite reply) {
        test.simulation.sendScriptedReply(request, reply.toByteString());
    }

    /** Fails if the group keeps sending a Delete that was confirmed. A leader that has received OK must record this. */
    private void checkRepeatedDelete(Message message) {
        int confirmed = isRequest(message, "Delete")
                ? confirmations.get(message.payload()).size()
                : 0;
        Efficiency.require(
                confirmed <= MAX_CONFIRMATIONS,
                Property.RPC_BUDGET,
                () -> Text.of("shard-spec.delete-repeated", message.from(), describe(message), confirmed));
    }

    /** A neighbour adopts configurations, and receives buckets from the other neighbour. */
    void advance(NeighbourGroup neighbour, int maxVersions) {
        long before = neighbour.state().version();
        neighbour.advance(history, maxVersions, neighbours);
        long version = neighbour.state().version();
        if (version > before) {
            test.record(Text.of("shard-spec.neighbour-adopts", neighbour.gid(), version));
        }
    }

    // ==== Requests to the group ======================================================================================

    void pullChunks(Pull step) {
        for (int i = 0; i < step.chunks(); i++) {
            pull(step.neighbour().from(neighbours), step.server().from(group.servers()));
        }
    }

    void pull(NeighbourGroup neighbour, Server server) {
        neighbour.state().awaitedHandovers().values().stream()
                .filter(handover -> isFromGroupUnderTest(handover) && !pushes.groupRefusesPulls())
                .findFirst()
                .ifPresent(handover -> pull(neighbour, server, handover));
    }

    private void pull(NeighbourGroup neighbour, Server server, Handover handover) {
        PullRequest request = PullRequest.newBuilder()
                .setGid(neighbour.gid())
                .setBucket(handover.bucket())
                .setVersion(handover.version())
                .setCursor(neighbour.nextCursor(handover))
                .build();
        send(neighbour, server, request);
        sentRequests.add(new SentRequest(neighbour, request));
        test.run(MILLI);
    }

    private boolean isFromGroupUnderTest(Handover handover) {
        return ShardSpecification.lastOwner(history, handover.version(), handover.bucket())
                .filter(owner -> owner.gid() == GroupUnderTest.GID)
                .isPresent();
    }

    void delete(NeighbourGroup neighbour, Server server) {
        neighbour.state().pendingDeletions().stream().findFirst().ifPresent(handover -> {
            DeleteRequest request = DeleteRequest.newBuilder()
                    .setGid(neighbour.gid())
                    .setBucket(handover.bucket())
                    .setVersion(handover.version())
                    .build();
            send(neighbour, server, request);
            sentRequests.add(new SentRequest(neighbour, request));
            test.run(2 * MILLI);
        });
    }

    /**
     * Sends the Delete request of a neighbour. The receiver is often a lagging server, which must not confirm a
     * deletion of which it knows nothing.
     */
    void delete(Delete step) {
        Server receiver = group.servers().stream()
                .filter(server -> server.isLagging() && step.prefersLaggingServer())
                .findFirst()
                .orElseGet(() -> step.server().from(group.servers()));
        delete(step.neighbour().from(neighbours), receiver);
    }

    void repeatRequest(RepeatRequest step) {
        pushes.repeat(step.request(), neighbours);
        if (!sentRequests.isEmpty()) {
            repeat(step.request().from(sentRequests), step.server().from(group.servers()));
        }
    }

    void repeatEarlierRequest(int back) {
        Server server = group.servers().getFirst();
        sentRequests.reversed().stream().distinct().skip(back).findFirst().ifPresent(sent -> repeat(sent, server));
    }

    /** The first request of this type that a neighbour has sent. */
    <Q> Optional<Q> firstRequest(Class<Q> type) {
        return sentRequests.stream()
                .map(SentRequest::request)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    void repeatDeleteRequests(Server server) {
        sentRequests.stream()
                .filter(sent -> sent.request() instanceof DeleteRequest)
                .distinct()
                .forEach(sent -> repeat(sent, server));
    }

    private void repeat(SentRequest sent, Server server) {
        test.record(Text.of("shard-spec.request-again"));
        send(sent.sender(), server, sent.request());
        test.run(2 * MILLI);
    }

    private void send(NeighbourGroup neighbour, Server server, MessageLite request) {
        ScriptedPeer sender = neighbour.sender();
        long gid = neighbour.gid();
        Address to = server.address();
        if (request instanceof PullRequest pull) {
            test.record(Text.of("shard-spec.neighbour-pulls", gid, pull.getBucket(), pull.getVersion(), to));
            sender.send(to, ShardKvServiceGrpc.getPullMethod(), pull);
        } else if (request instanceof DeleteRequest delete) {
            test.record(Text.of("shard-spec.neighbour-deletes", gid, to, delete.getBucket(), delete.getVersion()));
            sender.send(to, ShardKvServiceGrpc.getDeleteMethod(), delete);
        }
    }

    /** A neighbour receives a reply of the group. */
    private void receive(NeighbourGroup neighbour, Message message) {
        if (message.methodName().equals("Push")) {
            pushes.receiveReply(neighbour, message);
            return;
        }
        if (message.methodName().equals("Delete")) {
            TransferError error = message.parse(DeleteReply.parser()).getError();
            test.record(Text.of("shard-spec.replies", message.from(), error));
            if (error == TransferError.OK) {
                neighbour.completeDeletion(handoverOf(message.request()));
            }
            return;
        }
        PullReply reply = message.parse(PullReply.parser());
        test.record(
                reply.getError() == TransferError.OK
                        ? Text.of("shard-spec.replies-with", message.from(), describe(reply))
                        : Text.of("shard-spec.replies", message.from(), reply.getError()));
        if (reply.getError() == TransferError.REFUSED
                && message.from().equals(group.leader().address())) {
            pushes.notePullRefused();
        }
        if (omitsRepetitions && reply.getError() == TransferError.NOT_YET) {
            test.removeRepetition(2);
        }
        if (reply.getError() == TransferError.OK) {
            Chunk chunk = reply.getChunk();
            repeatedChunks.add(message.request());
            neighbour
                    .receive(chunk, message.request().parse(PullRequest.parser()))
                    .ifPresent(bucket -> judge.transfers().checkReceived(handoverOf(chunk), bucket));
        }
    }

    // ==== Replies to the group =======================================================================================

    /**
     * Gives the leader time to send a request with this method, because it may act only when it polls. A group that
     * accepts pushed chunks sends none.
     */
    void awaitRequest(String method) {
        if (pushes.lastReply().isEmpty()) {
            test.await(
                    ShardHandoverChecks.REPLY_TIMEOUT,
                    () -> neighbours.stream()
                            .flatMap(neighbour -> neighbour.requests().stream())
                            .anyMatch(request -> request.methodName().equals(method)
                                    && request.from().equals(group.leader().address())));
        }
    }

    void reply(Reply step) {
        test.handovers.awaitDueRequest();
        NeighbourGroup neighbour = step.neighbour().from(neighbours);
        if (!neighbour.requests().isEmpty()) {
            reply(neighbour, step.request().removeFrom(neighbour.requests()), step.answer(), step.isLate());
            test.run(2 * MILLI);
        }
    }

    void replyToAll(ReplyToAll step) {
        test.handovers.awaitDueRequest();
        List<NeighbourGroup> replying = new ArrayList<>(neighbours);
        step.silentNeighbour().ifPresent(silent -> silent.removeFrom(replying));
        for (NeighbourGroup neighbour : replying) {
            for (int round = 0; round < step.rounds(); round++) {
                if (!pushes.pushFrom(neighbour, step.answer().maxItems())
                        && neighbour.requests().isEmpty()) {
                    break;
                }
                replyToRequests(neighbour, step.answer());
                test.run(2 * MILLI);
            }
        }
    }

    void replyToRequests(NeighbourGroup neighbour, Answer answer) {
        replyToRequests(neighbour, answer, _ -> true);
    }

    /** Replies only to the requests with this method. */
    void replyToRequests(NeighbourGroup neighbour, String method) {
        replyToRequests(neighbour, Answer.chunksOf(1), request -> isRequest(request, method));
    }

    private void replyToRequests(NeighbourGroup neighbour, Answer answer, Predicate<Message> matches) {
        neighbour.takeRequests(matches).forEach(request -> reply(neighbour, request, answer, /* isLate= */ false));
    }

    /** Drops all requests of the group, or replies NOT_YET to them. The transcript does not show this. */
    void turnDownRequests(boolean replies) {
        for (NeighbourGroup neighbour : neighbours) {
            if (replies) {
                neighbour.requests().forEach(request -> send(request, NeighbourGroup.notYet(request)));
            }
            neighbour.requests().clear();
        }
    }

    /** Answers each Pull of a lagging leader with one chunk, even if its group has received that bucket already. */
    void replyToOutdatedPulls(NeighbourGroup neighbour, Server leader) {
        replyToRequests(
                neighbour,
                Answer.chunksOf(Integer.MAX_VALUE),
                request -> request.from().equals(leader.address()) && isRequest(request, "Pull"));
        test.run(2 * MILLI);
    }

    void reply(NeighbourGroup neighbour, Message request, Answer answer, boolean isLate) {
        if (request.methodName().equals("Pull")) {
            Handover handover = handoverOf(request);
            Optional.ofNullable(neighbour.state().copies().get(handover))
                    .ifPresent(data -> judge.transfers().learnBucket(handover, data));
        }
        boolean isRefused = answer.refusesDelete() && request.methodName().equals("Delete");
        MessageLite reply = isRefused
                ? NeighbourGroup.refuseDelete(new Pick(test.sentences().size()))
                : request.methodName().equals("Push")
                        ? pushes.handle(neighbour, request)
                        : neighbour.handle(request, answer.maxItems());
        Text text = Text.of(
                "shard-spec.neighbour-replies", request.to(), describe(request), request.from(), describe(reply));
        test.record(isLate && !isRefused ? Text.sentences(text, Text.of("shard-spec.reply-delayed")) : text);
        if (reply instanceof PullReply pulled && pulled.getError() == TransferError.OK) {
            repeatedChunks.add(request);
        }

        if (countsConfirmations
                && test.nowMicros() - request.sentMicros() <= PROMPT_REPLY
                && reply instanceof DeleteReply delete
                && delete.getError() == TransferError.OK) {
            confirmations.put(request.payload(), test.nowMicros());
        }
        if (isLate && !isRefused) {
            lateReplies.add(new LateReply(request, reply, text));
        } else {
            send(request, reply);
        }
    }

    static Text describe(Message request) {
        if (!isRequest(request, "Pull") && !isRequest(request, "Delete")) {
            return Text.verbatim(request.methodName());
        }
        Handover handover = handoverOf(request);
        String key = isRequest(request, "Pull") ? "shard-spec.pull" : "shard-spec.delete";
        return Text.of(key, handover.bucket(), handover.version());
    }

    private static Text describe(MessageLite reply) {
        if (reply instanceof PullReply pull) {
            return pull.getError() != TransferError.OK
                    ? Text.verbatim(pull.getError())
                    : pull.getChunk().getDone() ? Text.of("shard-spec.last-chunk") : Text.of("shard-spec.chunk");
        }
        return Text.verbatim(reply instanceof DeleteReply delete ? delete.getError() : ((PushReply) reply).getError());
    }

    void deliverLateReply(Pick which) {
        if (!lateReplies.isEmpty()) {
            LateReply late = which.removeFrom(lateReplies);
            test.record(Text.of("shard-spec.late-reply", late.text()));
            send(late.request(), late.reply());
            test.run(2 * MILLI);
        }
    }
}
