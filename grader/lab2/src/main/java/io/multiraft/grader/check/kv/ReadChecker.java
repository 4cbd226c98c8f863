// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that reads do not go through the log, and that a majority confirms each of them. It looks only at messages, so
 * it does not depend on how a service encodes its entries, or on what its Raft claims.
 */
public final class ReadChecker implements Observer {
    /** A leader may append a no-op when it is elected, and its service may propose another one. */
    private static final int MAX_NO_OPS_PER_TERM = 2;

    private final Simulation simulation;
    private final List<Address> servers;

    /** The reads that have got a result. Each counts once, because a server can make a client repeat a request. */
    private final Set<KvRequest> answeredReads = new HashSet<>();

    private long writeRequests;

    /** For each read: when it first reached a server. All times are in microseconds. */
    private final Map<KvRequest, Long> arrivals = new HashMap<>();

    /** For each server and each of its peers: when the server sent the latest request to which it has a reply. */
    private final Table<Address, Address, Long> confirmations = HashBasedTable.create();

    private Optional<Text> firstUnconfirmedRead = Optional.empty();

    /** Creates a checker for a group of servers. */
    public ReadChecker(Simulation simulation, List<Address> servers) {
        this.simulation = simulation;
        this.servers = servers;
    }

    @Override
    public void onDeliver(Message message) {
        if (isClientCommand(message) && isRead(message)) {
            arrivals.putIfAbsent(message.parse(KvRequest.parser()), simulation.nowMicros());
        } else if (isClientCommand(message)) {
            writeRequests++;
        } else if (message.isReply() && isBetweenServers(message)) {
            confirmations
                    .row(message.to())
                    .merge(message.from(), message.request().sentMicros(), Math::max);
        }
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply()
                && isClientCommand(message.request())
                && isRead(message.request())
                && hasResult(message.parse(KvReply.parser()))) {
            KvRequest read = message.request().parse(KvRequest.parser());
            answeredReads.add(read);
            long arrival = arrivals.get(read);
            if (firstUnconfirmedRead.isEmpty() && !isConfirmedSince(arrival)) {
                firstUnconfirmedRead = Optional.of(Text.of(
                        "kv.read-not-confirmed",
                        ScheduleText.seconds(message.sentMicros()),
                        message.from(),
                        message.to(),
                        ScheduleText.seconds(arrival),
                        simulation.eventCount()));
            }
        }
    }

    /** Whether a majority has confirmed some server since then. A later leader may commit a read that goes through the log. */
    private boolean isConfirmedSince(long micros) {
        for (Address server : servers) {
            long peers = confirmations.row(server).values().stream()
                    .filter(sent -> sent >= micros)
                    .count();
            if (peers + 1 > servers.size() / 2) {
                return true;
            }
        }
        return false;
    }

    private boolean isClientCommand(Message message) {
        return !message.isReply() && message.methodName().equals("DoCommand") && !servers.contains(message.from());
    }

    private boolean isBetweenServers(Message message) {
        return !message.from().equals(message.to())
                && servers.contains(message.from())
                && servers.contains(message.to());
    }

    private static boolean isRead(Message request) {
        return request.parse(KvRequest.parser()).getCommand().getOperation() == Operation.GET;
    }

    private static boolean hasResult(KvReply reply) {
        return reply.getError() == ErrorCode.OK || reply.getError() == ErrorCode.NO_SUCH_KEY;
    }

    /**
     * Checks that a majority has confirmed each read so far. Call this after checking the history, because a stale value
     * shows the problem more clearly.
     */
    public void checkReadsAreConfirmed() {
        Violation.require(firstUnconfirmedRead.isEmpty(), Property.LINEARIZABILITY, firstUnconfirmedRead::get);
    }

    /**
     * Checks the length of the log at the end of a run. Each write request from a client explains one entry, even if it
     * is repeated. A read counts once, if it has a result.
     */
    public void checkReadsBypassLog(long committedEntries, int termsWithLeader) {
        // half the number of reads is a margin for other entries that a service may propose
        long maxEntries = writeRequests + (long) MAX_NO_OPS_PER_TERM * termsWithLeader + answeredReads.size() / 2;
        Violation.require(
                committedEntries <= maxEntries,
                Property.SIZE_BUDGET,
                () -> Text.of(
                        "kv.reads-in-log", committedEntries, writeRequests, answeredReads.size(), termsWithLeader));
    }
}
