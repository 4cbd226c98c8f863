// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import io.multiraft.grader.check.Awaited;
import io.multiraft.grader.check.GroupRequests;
import io.multiraft.grader.check.LastRequests;
import io.multiraft.grader.check.LastRequests.Exchange;
import io.multiraft.grader.check.LastRequests.Progress;
import io.multiraft.grader.check.shard.KnownConfigs.Transfer;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.TransferError;
import java.util.List;
import java.util.Optional;

/**
 * Tells from the last requests why a group lacks a configuration, waits for a bucket, or has not deleted one. A finding
 * gets only the outcome; the line {@code stuck} of the report has the details.
 */
public final class DelayReasons {
    /** An older request or reply says nothing about what the servers are doing now. */
    private static final long RECENT_MICROS = 1_000_000;

    /** Much longer than the interval at which a leader polls, including the timeout of a query. */
    private static final long LONG_PAUSE_MICROS = 2_000_000;

    private final Simulation simulation;
    private final List<Address> configServers;
    private final LastRequests requests;

    /** Begins to observe {@code simulation}. */
    public DelayReasons(Simulation simulation, List<Address> configServers) {
        this.simulation = simulation;
        this.configServers = configServers;
        this.requests = LastRequests.observe(simulation, GroupRequests::purposeOf);
    }

    /** Says why the group of {@code servers} cannot have received a new configuration; empty if it can. */
    public Text explainMissingConfig(List<Address> servers) {
        if (isCutOff(servers)) {
            return Text.of("shard.cut-off");
        }
        return hasStoppedPolling(servers)
                ? Text.of("shard.no-queries", ScheduleText.seconds(lastQueryMicros(servers)))
                : Text.EMPTY;
    }

    /** Whether none of the {@code servers} can reach a config server. */
    public boolean isCutOff(List<Address> servers) {
        return servers.stream()
                .allMatch(server -> configServers.stream().allMatch(other -> simulation.isCut(server, other)));
    }

    /** Whether the group of {@code servers} has sent no query for a long time. */
    public boolean hasStoppedPolling(List<Address> servers) {
        return simulation.nowMicros() - lastQueryMicros(servers) >= LONG_PAUSE_MICROS;
    }

    private long lastQueryMicros(List<Address> servers) {
        return GroupRequests.groupOf(servers.get(0))
                .flatMap(group -> requests.of(new Awaited.Queries(group)))
                .map(last -> last.request().sentMicros())
                .orElse(0L);
    }

    /** The last Pull or Push of {@code transfer}. */
    private Optional<Exchange> lastOf(Transfer transfer) {
        return requests.latest(each -> carriesData(each, transfer)
                && each.version() == transfer.handover().version());
    }

    private static boolean carriesData(Awaited.Handover request, Transfer transfer) {
        return !request.method().equals("Delete")
                && request.bucket() == transfer.handover().bucket();
    }

    /** Whether a server has asked for the data of {@code transfer}, or has sent it. */
    public boolean hasBegun(Transfer transfer) {
        return lastOf(transfer).isPresent();
    }

    /** The latest reply to a Pull or Push request of {@code transfer}; empty if none has arrived. */
    public Optional<TransferError> lastReply(Transfer transfer) {
        return lastOf(transfer).flatMap(Exchange::reply).map(HandoverMessages::errorOf);
    }

    /** Like {@link #lastReply}, but empty also if the requests have ended, or no longer get replies. */
    public Optional<TransferError> recentReply(Transfer transfer) {
        return lastOf(transfer).flatMap(Exchange::reply).filter(this::isRecent).map(HandoverMessages::errorOf);
    }

    /** Explains why a group still waits for {@code transfer}. The text becomes part of a longer sentence. */
    public Text explainDelay(Transfer transfer) {
        return lastOf(transfer)
                .map(this::describe)
                .or(() -> requests.latest(each -> carriesData(each, transfer))
                        .map(Exchange::request)
                        .filter(this::isRecent)
                        .map(other -> Text.of(
                                "shard.other-version-requested",
                                transfer.fromGid(),
                                HandoverMessages.handoverOf(other).version())))
                .orElse(Text.of("shard.not-requested", transfer.fromGid()));
    }

    /** The handover that the last Delete request for {@code bucket} has named. */
    public Optional<Handover> lastDeleted(int bucket) {
        return lastOf("Delete", bucket).map(last -> HandoverMessages.handoverOf(last.request()));
    }

    private Optional<Exchange> lastOf(String method, int bucket) {
        return requests.latest(each -> each.method().equals(method) && each.bucket() == bucket);
    }

    /** The rules that a group can have broken if it no longer sends the Delete request for {@code handover}. */
    String[] rulesOfMissingDelete(Handover handover) {
        Awaited.Handover deletes = new Awaited.Handover("Delete", handover.bucket(), handover.version());
        boolean endedWithCrash = requests.of(deletes)
                .map(Exchange::request)
                .filter(last -> simulation.node(last.from()).incarnation() != last.senderIncarnation())
                .isPresent();
        if (!endedWithCrash) {
            return new String[] {"4D.8"};
        }
        // after a single request, it is unknown whether the server would have repeated it
        return requests.count(deletes) > 1 ? new String[] {"4D.2"} : new String[] {"4D.2", "4D.8"};
    }

    /** Says in a sentence what has become of the last Delete request for {@code bucket}, or else of its last Push. */
    Text describeLastDelete(int bucket) {
        return lastOf("Delete", bucket)
                .or(() -> lastOf("Push", bucket))
                .map(last -> Text.of("shard.deletion-requested", last.request().methodName(), describe(last)))
                .orElse(Text.of("shard.no-delete-sent"));
    }

    /** An old reply to an earlier request does not explain the wait. */
    private Text describe(Exchange last) {
        long event = last.request().sentEvent();
        return last.reply()
                .filter(reply -> last.progress() == Progress.REPLY_RECEIVED || isRecent(reply))
                .map(reply -> Text.of("shard.reply-was", event, HandoverMessages.errorOf(reply)))
                .orElse(Text.of("shard.no-reply", event));
    }

    private boolean isRecent(Message message) {
        return message.sentMicros() > simulation.nowMicros() - RECENT_MICROS;
    }
}
