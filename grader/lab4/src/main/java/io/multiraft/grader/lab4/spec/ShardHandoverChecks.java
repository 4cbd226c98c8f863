// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Property.AVAILABILITY;
import static io.multiraft.grader.check.Property.LIVENESS;
import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.shard.ShardLimits.CATCH_UP_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.MISSED_VERSIONS;
import static io.multiraft.grader.check.shard.ShardLimits.MOVED_BUCKET_TIME;
import static io.multiraft.grader.check.shard.ShardLimits.SETTLE_TIME;
import static io.multiraft.grader.spec.SimulatedTest.MILLI;
import static io.multiraft.grader.spec.SimulatedTest.SECOND;

import com.google.common.collect.Iterables;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab4.spec.ShardStep.Answer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.TransferError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Checks that the group adopts the versions, that all groups receive their buckets, and that each request gets a reply. */
record ShardHandoverChecks(ShardModelTest test, GroupUnderTest group, ShardJudge judge, ScriptedNeighbours neighbours) {

    /** How soon a server must reply to each request. A command can take 2 s to fail. */
    static final long REPLY_TIMEOUT = 3 * SECOND;

    /** How long each version may take if a group has missed many. */
    static final long TIME_PER_VERSION = CATCH_UP_TIME.value() / MISSED_VERSIONS.value();

    /** How soon a group adopts a new configuration. */
    private static final long CONFIG_TIME = 220 * MILLI;

    private static final String PROGRESS = "general.progress";

    private static final int MAX_NAMED_BUCKETS = 2;
    private static final int ROUNDS_PER_POLL = 50;

    /** Lets time pass. A fixed case expects a poll to bring the next version, and so also waits for that version. */
    void waitFor(ShardStep.Wait step) {
        test.waitFor(step.millis());
        if (test.isFixed && step.equals(ShardStep.Wait.FOR_CONFIG_POLL)) {
            test.await(
                    REPLY_TIMEOUT,
                    () -> !mayAdoptNext()
                            || test.configServer.isDown()
                            || !group.log().isCommitted());
        }
    }

    private boolean mayAdoptNext() {
        return judge.state().version() < test.administrator.latest().version()
                && judge.state().awaitedHandovers().isEmpty();
    }

    /**
     * In a fixed case, waits for the Pull or Delete that the group has to send next. A step that answers or loses the
     * request would do nothing if it came earlier.
     */
    void awaitDueRequest() {
        if (!test.isFixed || !group.log().isCommitted()) {
            return;
        }
        GroupModel state = judge.state();
        boolean isDeletionDue = neighbours.groups().stream()
                .anyMatch(each -> !Collections.disjoint(each.state().copies().keySet(), state.pendingDeletions()));
        if (!state.awaitedHandovers().isEmpty()) {
            neighbours.awaitRequest("Pull");
        } else if (isDeletionDue && test.profile.hasDeletion()) {
            neighbours.awaitRequest("Delete");
        }
    }

    void adopt() {
        test.faults.endOutages();
        while (mayAdoptNext()) {
            awaitVersion(judge.state().version() + 1);
        }
        neighbours.groups().forEach(each -> each.advance(test.history, Integer.MAX_VALUE, neighbours.groups()));
        test.run(2 * MILLI);
    }

    void settle() {
        test.faults.endTraffic();
        test.faults.endOutages();
        awaitSettled(test.extraTime);
    }

    /** Each request must get a reply. Otherwise, its sender waits until the timeout. */
    void awaitReplies() {
        if (!judge.requestsWithoutReply().isEmpty()) {
            test.run(REPLY_TIMEOUT);
        }
        judge.requestsWithoutReply().stream().findFirst().ifPresent(request -> {
            throw new Violation(
                    LIVENESS,
                    Text.of(
                                    "shard-spec.no-reply",
                                    request.to(),
                                    ScriptedNeighbours.describe(request),
                                    request.from(),
                                    REPLY_TIMEOUT / SECOND,
                                    request.methodName(),
                                    request.sentEvent())
                            .breaking(ruleOfReply(request)));
        });
    }

    /** The rule that demands a reply to {@code request}. */
    private String ruleOfReply(Message request) {
        return switch (request.methodName()) {
            case "Pull" -> "4B.5";
            case "Push" -> "4B.push";
            case "Delete" -> judge.transfers().hasArrivedEarly(request) ? "4D.4" : "4D.5";
            default -> PROGRESS;
        };
    }

    void awaitBucketsOnlyFrom(NeighbourGroup neighbour) {
        test.record(Text.of("shard-spec.only-one-replies", neighbour.gid()));
        awaitBucketsFrom(neighbour, /* followsOutage= */ true);
    }

    /** Only one neighbour replies. The group must receive and serve all buckets that this neighbour has for it. */
    void awaitBucketsFrom(NeighbourGroup neighbour, boolean followsOutage) {
        Text fault = test.configServer.isDown() ? Text.of("shard-spec.without-config-servers") : Text.EMPTY;
        long timeout = followsOutage ? SETTLE_TIME.value() : MOVED_BUCKET_TIME.value(); // its backoff may have grown
        long start = test.nowMicros();

        while (test.nowMicros() < start + CONFIG_TIME
                || !bucketsAwaitedFrom(neighbour).isEmpty()) {
            require(
                    test.nowMicros() < start + timeout,
                    test.profile.hasAvailability() ? AVAILABILITY : LIVENESS,
                    () -> Text.sentences(fault, describeDelay(neighbour, timeout)));
            neighbours.replyToRequests(neighbour, Answer.chunksOf(3));
            neighbours.pushes().pushFrom(neighbour);
            test.run(2 * MILLI);
        }
    }

    private Text describeDelay(NeighbourGroup neighbour, long timeout) {
        List<Integer> buckets = bucketsAwaitedFrom(neighbour);
        GroupModel state = judge.state();
        if (!test.profile.hasAvailability()) {
            return describeMissingBuckets(neighbour, timeout);
        }
        Text delay = Text.of(
                "shard-spec.available-buckets-not-served", neighbour.gid(), timeout / SECOND, Text.list(buckets));
        if (judge.transfers().hasArrived(state.awaitedHandovers().get(buckets.get(0)))) {
            return delay.breaking("4C.2");
        }
        long deletions = neighbours.groups().stream()
                .filter(other -> other != neighbour)
                .flatMap(other -> other.state().copies().keySet().stream())
                .filter(handover -> state.pendingDeletions().contains(handover))
                .count();
        if (test.profile.hasDeletion() && deletions > 0) {
            return Text.sentences(delay.breaking("4C.3").asSentence(), Text.of("shard-spec.deletions-wait", deletions));
        }
        boolean isNotReady = state.awaitedHandovers().values().stream()
                .anyMatch(each -> each.version() > neighbour.state().version()
                        && ShardSpecification.owner(test.history, each.version() - 1, each.bucket())
                                == neighbour.gid());
        boolean waitsForOthers = state.awaitedHandovers().size() > buckets.size();
        return delay.breaking(isNotReady ? "4C.4" : waitsForOthers ? "4C.3" : "4B.13");
    }

    /** Says that the group does not serve the buckets that {@code neighbour} has for it. */
    Text describeMissingBuckets(NeighbourGroup neighbour, long timeout) {
        List<Integer> buckets = bucketsAwaitedFrom(neighbour);
        boolean hasArrived =
                judge.transfers().hasArrived(judge.state().awaitedHandovers().get(buckets.get(0)));
        return Text.of("shard-spec.buckets-not-received", neighbour.gid(), timeout / SECOND, Text.list(buckets))
                .breaking(hasArrived ? "4B.12" : "4B.13");
    }

    private List<Integer> bucketsAwaitedFrom(NeighbourGroup neighbour) {
        return judge.state().awaitedHandovers().values().stream()
                .filter(handover -> ShardSpecification.replyToPull(neighbour.state(), handover) == TransferError.OK)
                .map(Handover::bucket)
                .toList();
    }

    private boolean isSettled() {
        return isSettled(judge.state())
                && neighbours.groups().stream().allMatch(neighbour -> isSettled(neighbour.state()))
                && (!test.profile.hasMigration() || hasAppliedLog());
    }

    /**
     * Whether all servers have applied the whole log. Step 4A does not require this: until a new leader gets a command,
     * it need not commit the entries of earlier leaders.
     */
    private boolean hasAppliedLog() {
        return group.servers().stream()
                .filter(server -> !server.isLagging())
                .allMatch(
                        server -> server.replica().appliedIndex() == group.log().lastIndex());
    }

    private boolean isSettled(GroupModel state) {
        return state.version() == test.history.size() - 1L
                && state.awaitedHandovers().isEmpty();
    }

    void awaitSettled() {
        awaitSettled(0);
    }

    /** Waits until all groups serve their buckets; with many versions or chunks, they have {@code extraTime}. */
    void awaitSettled(long extraTime) {
        awaitSettled(extraTime, () -> {});
    }

    /** Also runs {@code beforeReplies} whenever a neighbour is about to reply to requests of the group. */
    void awaitSettled(long extraTime, Runnable beforeReplies) {
        long timeout = SETTLE_TIME.value() + extraTime;
        long start = test.nowMicros();
        neighbours.repeatedChunks().clear();
        for (int round = 0; !isSettled(); round++) {
            long waited = test.nowMicros() - start;
            require(waited < timeout, LIVENESS, () -> describeStall(timeout));
            Optional<Text> loop = neighbours.repeatedChunks().loop();
            require(
                    loop.isEmpty() || waited < SECOND,
                    LIVENESS,
                    () -> Text.sentences(describeStall(waited), loop.orElseThrow()));
            for (NeighbourGroup neighbour : neighbours.groups()) {
                neighbour.advance(test.history, Integer.MAX_VALUE, neighbours.groups());
                if (!neighbour.requests().isEmpty()) {
                    beforeReplies.run();
                }
                neighbours.replyToRequests(neighbour, Answer.chunksOf(1 + new Pick(round).below(3)));
                neighbours.pushes().pushFrom(neighbour);
                neighbours.pull(neighbour, new Pick(round).from(group.servers()));
            }
            if (waited > SECOND && round % ROUNDS_PER_POLL == 0) {
                finishOutgoingHandovers();
            }
            test.run(2 * MILLI);
        }
    }

    /**
     * Lets the neighbours take the buckets that the group has lost. A group that waits for these handovers breaks rule
     * 4B.2, but does no harm. The tests of the later steps let it continue, so that they can check their own rules.
     */
    private void finishOutgoingHandovers() {
        if (test.profile.hasAvailability() && judge.state().awaitedHandovers().isEmpty()) {
            for (NeighbourGroup neighbour : neighbours.groups()) {
                neighbour.advance(test.history, Integer.MAX_VALUE, neighbours.groups());
                neighbours.replyToRequests(neighbour, "Push");
                neighbours.pull(neighbour, group.leader());
                if (test.profile.hasDeletion() || neighbours.deleteCount() > 0) {
                    neighbours.delete(neighbour, group.leader());
                }
            }
        }
    }

    /** The same for a group that waits for its pending deletions, which only the tests of step 4D forbid. */
    private void confirmDeletions() {
        if (!test.profile.hasDeletion()) {
            neighbours.groups().forEach(neighbour -> neighbours.replyToRequests(neighbour, "Delete"));
        }
    }

    /** Waits until the group has adopted {@code version}. The neighbours do nothing, unless this takes unusually long. */
    void awaitVersion(long version) {
        long end = test.nowMicros() + SETTLE_TIME.value();
        BooleanSupplier isAdopted = () -> judge.state().version() >= version;
        test.await(REPLY_TIMEOUT, isAdopted);
        while (!isAdopted.getAsBoolean() && test.nowMicros() < end) {
            finishOutgoingHandovers();
            confirmDeletions();
            test.await(20 * MILLI, isAdopted);
        }
        require(
                isAdopted.getAsBoolean(),
                LIVENESS,
                () -> Text.sentences(
                        Text.of(
                                        "shard-spec.version-missing",
                                        version,
                                        SETTLE_TIME.amount(),
                                        judge.state().version(),
                                        true)
                                .breaking(rulesOfStall(/* lacksConfig= */ true)),
                        describeOutgoingHandover(),
                        test.delays.explainMissingConfig(group.addresses())));
    }

    private Text describeOutgoingHandover() {
        return judge.state().copies().keySet().stream()
                .filter(handover -> handover.version() == judge.state().version()
                        && judge.transfers().keepsCopy(group.leader(), handover))
                .findFirst()
                .map(handover -> Text.of("shard-spec.stops-after-loss", handover.bucket()))
                .orElse(Text.EMPTY);
    }

    private boolean needsOwnEntry() {
        ScriptedLog log = group.log();
        return test.profile.hasMigration()
                && !log.isCommitted()
                && log.entry(log.lastIndex()).term() < log.term();
    }

    /** The rules that demand the next step for which the groups wait. */
    private String[] rulesOfStall(boolean lacksConfig) {
        if (needsOwnEntry()) {
            return new String[] {"4B.18"};
        } else if (lacksConfig) {
            return new String[] {ruleOfMissingConfig()};
        }
        return neighbours.groups().stream()
                .flatMap(each -> bucketsAwaitedFrom(each).stream())
                .findFirst()
                .map(this::rulesOfMissingBucket)
                .orElseGet(() -> new String[] {ruleOfMissingCopy()});
    }

    private String ruleOfMissingConfig() {
        if (!describeOutgoingHandover().isEmpty()) {
            return PROGRESS; // that sentence names its own rule
        } else if (test.profile.hasDeletion()
                && !judge.state().pendingDeletions().isEmpty()) {
            return "4D.7";
        }
        boolean isFirst = !test.profile.hasMigration() || judge.state().version() == 0;
        return isFirst || test.delays.hasStoppedPolling(group.addresses()) ? "4A.one-query" : "4B.1";
    }

    /**
     * The rules that a group may have broken if it does not get {@code bucket}. If the bucket was unassigned, the group
     * may have asked the wrong previous owner.
     */
    private String[] rulesOfMissingBucket(int bucket) {
        Handover handover = judge.state().awaitedHandovers().get(bucket);
        // a group that pulls has refused the chunks that were pushed to it
        boolean isAccepted = judge.transfers().wasPulled(handover)
                || neighbours.pushes().lastReply().isPresent();
        if (isAccepted && judge.transfers().hasArrived(handover)) {
            return new String[] {"4B.12"};
        }
        String ofGain =
                ShardSpecification.status(judge.state(), test.history, bucket).rule();
        return ofGain.equals("4B.4") ? new String[] {"4B.13"} : new String[] {"4B.17", "4B.13"};
    }

    /** The rule by which the group must send a frozen copy for which a neighbour waits. */
    private String ruleOfMissingCopy() {
        if (neighbours.repeatedChunks().loop().isPresent()
                || neighbours.groups().stream()
                        .anyMatch(each -> !each.complaint().isEmpty())) {
            return "4B.7";
        } else if (neighbours.pushes().groupRefusesPulls()) {
            return "4B.push";
        }
        return judge.state().awaitedHandovers().isEmpty() ? "4B.5" : "4B.6";
    }

    private Text describeStall(long timeout) {
        GroupModel state = judge.state();
        long latest = test.history.size() - 1L;
        boolean lacksConfig =
                state.version() < latest && state.awaitedHandovers().isEmpty();
        List<Text> facts = new ArrayList<>();
        facts.add(Text.of("shard-spec.not-settled", timeout / SECOND, latest, state.version(), lacksConfig)
                .breaking(rulesOfStall(lacksConfig)));
        if (state.version() < latest) {
            facts.add(Text.of("shard-spec.version-lags", state.version(), latest));
        }
        if (lacksConfig) {
            facts.add(describeOutgoingHandover());
            facts.add(test.delays.explainMissingConfig(group.addresses()));
        }
        for (Handover handover : Iterables.limit(state.awaitedHandovers().values(), MAX_NAMED_BUCKETS)) {
            facts.add(Text.of("shard-spec.group-waits", handover.bucket(), handover.version()));
        }
        if (test.profile.hasMigration()
                && !hasAppliedLog()
                && neighbours.repeatedChunks().loop().isEmpty()) {
            long last = group.log().lastIndex();
            group.servers().stream()
                    .filter(server -> !server.isLagging() && server.replica().appliedIndex() < last)
                    .findFirst()
                    .ifPresent(server -> facts.add(Text.of(
                            "shard-spec.log-not-applied",
                            server,
                            server.replica().appliedIndex(),
                            last)));
            if (needsOwnEntry()) {
                facts.add(Text.of("shard-spec.needs-own-entry"));
            }
        }
        for (NeighbourGroup neighbour : neighbours.groups()) {
            for (Handover handover :
                    Iterables.limit(neighbour.state().awaitedHandovers().values(), MAX_NAMED_BUCKETS)) {
                facts.add(
                        Text.of("shard-spec.neighbour-waits", neighbour.gid(), handover.bucket(), handover.version()));
            }
            if (!neighbour.state().awaitedHandovers().isEmpty()) {
                facts.add(neighbour.complaint());
            }
        }
        return Text.sentences(facts);
    }
}
