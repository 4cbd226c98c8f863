// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that reads do not go through the log. It compares the number of entries with the number of requests, so it
 * does not depend on how a service encodes its entries. Requests between servers do not count, and a read counts
 * once, if it has a result. Each repeated write raises the limit, because it may be appended to the log again.
 */
public final class LogGrowthChecker implements Observer {
    /** A leader may append a no-op when it is elected, and its service may propose another one. */
    private static final int MAX_NO_OPS_PER_TERM = 2;

    private final List<Address> servers;

    /** Without duplicates, because a server can make a client repeat a request. */
    private final Set<KvRequest> answeredReads = new HashSet<>();

    private long writeRequests;

    /** Creates a checker for a group of servers. */
    public LogGrowthChecker(List<Address> servers) {
        this.servers = servers;
    }

    @Override
    public void onDeliver(Message message) {
        if (isClientCommand(message) && !isRead(message)) {
            writeRequests++;
        }
    }

    @Override
    public void onSend(Message message) {
        if (message.isReply()
                && isClientCommand(message.request())
                && isRead(message.request())
                && hasResult(message.parse(KvReply.parser()))) {
            answeredReads.add(message.request().parse(KvRequest.parser()));
        }
    }

    private boolean isClientCommand(Message message) {
        return !message.isReply() && message.methodName().equals("DoCommand") && !servers.contains(message.from());
    }

    private static boolean isRead(Message request) {
        return request.parse(KvRequest.parser()).getCommand().getOperation() == Operation.GET;
    }

    private static boolean hasResult(KvReply reply) {
        return reply.getError() == ErrorCode.OK || reply.getError() == ErrorCode.NO_SUCH_KEY;
    }

    /** Checks the length of the log at the end of a run. Each write request explains one entry. */
    public void checkReadsBypassLog(long committedEntries, int termsWithLeader) {
        // half the number of reads is a margin for other entries that a service may propose
        long maxEntries = writeRequests + (long) MAX_NO_OPS_PER_TERM * termsWithLeader + answeredReads.size() / 2;
        Violation.unless(
                committedEntries <= maxEntries,
                Property.SIZE_BUDGET,
                () -> "Reads must write nothing to the log, apart from one no-op per term. But " + committedEntries
                        + " entries were committed, although the servers received only " + writeRequests
                        + " write requests from clients, including duplicates. Reads with a result: "
                        + answeredReads.size()
                        + ". Terms with a leader: " + termsWithLeader + ".");
    }
}
