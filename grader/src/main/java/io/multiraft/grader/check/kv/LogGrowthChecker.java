// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that reads do not go through the log. It compares the number of entries with the number of requests, so it
 * does not depend on how a service encodes its entries. Requests between servers do not count, and a repeated read
 * counts once. Each repeated write raises the limit, because it may be appended to the log again.
 */
public final class LogGrowthChecker implements Observer {
    /** A leader may append a no-op when it is elected, and its service may propose another one. */
    private static final int MAX_NO_OPS_PER_TERM = 2;

    private final List<Address> servers;

    /** Without duplicates, because a server can make a client repeat a request. */
    private final Set<KvRequest> reads = new HashSet<>();

    private long writeRequests;

    /** Creates a checker for a group of servers. */
    public LogGrowthChecker(List<Address> servers) {
        this.servers = servers;
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply() || !message.methodName().equals("DoCommand") || servers.contains(message.from())) {
            return;
        }
        KvRequest request = message.parse(KvRequest.parser());
        if (request.getCommand().getOperation() == Operation.GET) {
            reads.add(request);
        } else {
            writeRequests++;
        }
    }

    /**
     * Checks the length of the log at the end of a run. Each write request and each no-op explains one entry. Half the
     * number of reads is added as a margin for other entries that a service may propose.
     */
    public void checkReadsBypassLog(long committedEntries, int termsWithLeader) {
        long maxEntries = writeRequests + (long) MAX_NO_OPS_PER_TERM * termsWithLeader + reads.size() / 2;
        Violation.unless(
                committedEntries <= maxEntries,
                Property.SIZE_BUDGET,
                () -> "Reads must write nothing to the log, apart from one no-op per term. But " + committedEntries
                        + " entries were committed, although the servers received only " + writeRequests
                        + " write requests from clients, including duplicates. Reads: " + reads.size()
                        + ". Terms with a leader: " + termsWithLeader + ".");
    }
}
