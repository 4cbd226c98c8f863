// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Streams;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.GroupRequests;
import io.multiraft.grader.check.LastRequests;
import io.multiraft.grader.check.LastRequests.Exchange;
import io.multiraft.grader.check.LastRequests.Progress;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.describe.MessageLabels;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Followers.Follower;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.shard.rpc.ShardRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says who waits for what at the end of a run that has stalled. For each follower, command and handover, it gives the
 * last request, the last reply or why there was none, and what has happened to the sender since.
 */
record StallAccount(
        RecordedRun run, Simulation simulation, LastRequests requests, Followers followers, MessageLabels labels) {
    private static final int MAX_LINES = 3;

    /** A younger request, or its reply, may still be on its way. */
    private static final long TRAVEL_MICROS = 100_000;

    private static final long SILENCE_MICROS = 1_000_000;

    private record Wait(Awaited awaited, Optional<Exchange> exchange) {}

    /** Begins to observe all requests for which somebody can wait. */
    static LastRequests observeRequests(Simulation simulation) {
        ProtocolText protocol = new ProtocolText();
        return LastRequests.observe(
                simulation,
                request -> protocol.parse(request.method(), /* isReply= */ false, request.payload())
                        .flatMap(content -> purposeOf(request, content)));
    }

    private static Optional<Awaited.Purpose> purposeOf(Message request, Object content) {
        if (content instanceof AppendEntriesRequest append && append.getEntriesCount() == 0) {
            return Optional.of(new Awaited.Heartbeats(request.to()));
        } else if (content instanceof AppendEntriesRequest || content instanceof InstallSnapshotRequest) {
            return Optional.of(new Awaited.Replication(request.to()));
        } else if (GroupRequests.groupOf(request.from()).isPresent()) {
            return GroupRequests.purposeOf(request);
        }
        boolean isCommand =
                content instanceof KvRequest || content instanceof ShardRequest || content instanceof ConfigRequest;
        return isCommand ? Optional.of(new Awaited.Commands(request.from())) : Optional.empty();
    }

    /** A line for each wait, beginning with those for which a request was sent. The lab knows {@code ofGroups}. */
    List<Text> lines(Finding finding, List<Awaited> ofGroups) {
        boolean isStall = finding.property() == Property.LIVENESS || finding.property() == Property.AVAILABILITY;
        List<Wait> waits = Streams.concat(
                        ofGroups.stream().map(this::waitFor),
                        isStall ? followers(finding).map(this::waitFor) : Stream.empty(),
                        isStall ? commands() : Stream.empty())
                .sorted(Comparator.comparing(wait -> wait.exchange.isEmpty()))
                .toList();
        List<Text> lines = new ArrayList<>(
                waits.stream().limit(MAX_LINES).map(this::describe).toList());
        if (waits.size() > MAX_LINES) {
            lines.add(Text.of("stall.more", waits.size() - MAX_LINES));
        }
        return lines;
    }

    private Wait waitFor(Awaited awaited) {
        return new Wait(awaited, requests.of(awaited.purpose()));
    }

    /**
     * Those that lag. If none does in lab 1, the leader may not have sent what they lack, so all are listed. A
     * follower that a fault cuts off is left out, unless the finding names it. A follower that does not reply comes
     * last, because its silence explains why it lags.
     */
    private Stream<Awaited> followers(Finding finding) {
        List<Object> named = finding.valuesOf(Argument.Type.SERVER).toList();
        List<Follower> ofInterest = followers.all().stream()
                .filter(follower -> !simulation.isScripted(follower.leader()))
                .filter(follower -> named.contains(follower.address().text()) || isReachableByLeader(follower))
                .toList();
        boolean someLag = ofInterest.stream().anyMatch(followers::lags);
        return ofInterest.stream()
                .filter(follower -> someLag ? followers.lags(follower) : run.lab() <= 1)
                .sorted(Comparator.comparing(this::isSilent))
                .map(follower -> new Awaited(
                        Text.of(
                                follower.confirmedIndex() == 0 ? "stall.nothing-confirmed" : "stall.confirmed",
                                follower.address(),
                                follower.confirmedIndex(),
                                follower.term()),
                        new Awaited.Replication(follower.address())));
    }

    private boolean isSilent(Follower follower) {
        return Stream.of(new Awaited.Heartbeats(follower.address()), new Awaited.Replication(follower.address()))
                .flatMap(purpose -> requests.of(purpose).flatMap(Exchange::reply).stream())
                .allMatch(reply -> simulation.nowMicros() - reply.sentMicros() > SILENCE_MICROS);
    }

    private boolean isReachableByLeader(Follower follower) {
        return run.leaderOf("").equals(laneOf(follower.leader()))
                && !simulation.isCut(follower.leader(), follower.address())
                && laneOf(follower.address()).filter(run::isUp).isPresent();
    }

    /** A client works on its oldest command without a result. Only requests since it could begin are for it. */
    private Stream<Wait> commands() {
        return run.lanes().filter(run::isClient).boxed().flatMap(lane -> {
            List<Timeline.Operation> operations = run.timeline().operations().stream()
                    .filter(operation -> operation.lane() == lane)
                    .toList();
            // the result of any but the last one may be among the omitted events
            int known = run.timeline().omission() == null ? 0 : Math.max(0, operations.size() - 1);
            return operations.stream()
                    .skip(known)
                    .filter(operation -> operation.to() == null)
                    .limit(1)
                    .map(pending -> waitFor(pending, operations));
        });
    }

    private Wait waitFor(Timeline.Operation pending, List<Timeline.Operation> ofClient) {
        long begin = run.event(ofClient.stream()
                        .filter(operation -> operation.to() != null)
                        .map(Timeline.Operation::to)
                        .reduce(pending.from(), Math::max))
                .time;
        Address client = new Address(run.lane(pending.lane()).name());
        Awaited awaited = new Awaited(Text.of("stall.command", client, pending.text()), new Awaited.Commands(client));
        return new Wait(
                awaited,
                requests.of(awaited.purpose())
                        .filter(last -> last.request().sentMicros() >= begin)
                        .map(last -> new Exchange(
                                last.request(),
                                last.progress(),
                                last.reply().filter(reply -> reply.request().sentMicros() >= begin))));
    }

    private Text describe(Wait wait) {
        Optional<Exchange> heartbeat = wait.awaited.purpose() instanceof Awaited.Replication replication
                ? requests.of(new Awaited.Heartbeats(replication.follower()))
                        .filter(last -> wait.exchange.stream()
                                .allMatch(other ->
                                        other.request().id() < last.request().id()))
                : Optional.empty();
        Text none = heartbeat.isPresent() ? Text.EMPTY : Text.of("stall.no-request");
        String heartbeats = wait.exchange.isPresent() ? "stall.later-heartbeats" : "stall.only-heartbeats";
        return Text.sentences(
                wait.awaited.description(),
                wait.exchange
                        .map(last -> Text.sentences(request(last.request()), reply(last, wait.awaited), sender(last)))
                        .orElse(none),
                heartbeat
                        .map(last -> Text.sentences(
                                Text.of(heartbeats, last.request().from(), seconds(last.request())),
                                reply(last, wait.awaited)))
                        .orElse(Text.EMPTY));
    }

    private Text request(Message request) {
        return Text.of("stall.request", request.from(), labels.of(request).words(), request.to(), seconds(request));
    }

    private Text reply(Exchange last, Awaited awaited) {
        Message request = last.request();
        Text former = awaited.formerAddresses().contains(request.to())
                ? Text.of("stall.former-address", request.to())
                : Text.EMPTY;
        if (last.progress() == Progress.REPLY_RECEIVED) {
            return Text.sentences(
                    Text.of("stall.reply", labels.of(last.reply().orElseThrow()).words()), former);
        }
        boolean isYoung = simulation.nowMicros() - request.sentMicros() < TRAVEL_MICROS;
        Text reason = switch (last.progress()) {
            case LINK_CUT -> Text.of("stall.cut");
            case RECEIVER_DOWN -> Text.of("stall.down", request.to());
            case RECEIVED -> Text.of("stall.unanswered", request.to());
            case REPLY_IGNORED -> Text.of("stall.too-late");
            case REPLY_SENT -> Text.of(isYoung ? "stall.no-reply-yet" : "stall.reply-lost");
            default -> Text.of(isYoung ? "stall.no-reply-yet" : unseenFate(request));
        };
        return Text.sentences(
                reason,
                former,
                last.reply()
                        .map(earlier -> Text.of(
                                "stall.earlier-reply", labels.of(earlier).words(), earlier.from(), seconds(earlier)))
                        .orElse(Text.EMPTY));
    }

    private String unseenFate(Message request) {
        return simulation.isScripted(request.to()) ? "stall.no-reply" : "stall.request-lost";
    }

    private Text sender(Exchange last) {
        Message request = last.request();
        if (simulation.isScripted(request.from())) {
            return Text.EMPTY;
        } else if (!simulation.node(request.from()).isUp()) {
            return Text.of("stall.sender-down", request.from());
        } else if (simulation.node(request.from()).incarnation() != request.senderIncarnation()) {
            return Text.of("stall.sender-restarted", request.from());
        }
        return laneOf(request.from())
                        .filter(lane -> hasLostLeadership(lane, request))
                        .isPresent()
                ? Text.of("stall.sender-deposed", request.from())
                : Text.EMPTY;
    }

    /** An event has only those parts of the state that it has changed. */
    private boolean hasLostLeadership(int lane, Message request) {
        boolean hasChanged = false;
        for (int index : run.latestOf(lane).toArray()) {
            Timeline.Event event = run.event(index);
            if (event.time > request.sentMicros()) {
                hasChanged |= event.state.containsKey("role") || event.state.containsKey("currentTerm");
            } else if (event.state.containsKey("role")) {
                return hasChanged && event.state.get("role").equals("leader");
            }
        }
        return false;
    }

    private Optional<Integer> laneOf(Address node) {
        return run.lanes()
                .filter(lane -> run.lane(lane).name().equals(node.text()))
                .boxed()
                .findFirst();
    }

    private static String seconds(Message message) {
        return ScheduleText.seconds(message.sentMicros());
    }
}
