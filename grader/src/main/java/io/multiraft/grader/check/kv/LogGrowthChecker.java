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

    /** Number of write requests from clients so far, including duplicates. */
    public long writeRequests() {
        return writeRequests;
    }

    /**
     * Checks a period without write requests. Unlike in {@link #checkReadsBypassLog}, servers cannot raise the limit by
     * making clients repeat their writes.
     */
    public static void checkPeriodWithoutWrites(int reads, long newEntries, int newLeaders) {
        Violation.unless(
                newEntries <= allowanceWithoutWrites(reads, newLeaders),
                Property.SIZE_BUDGET,
                () -> "Reads must write nothing to the log, apart from one no-op per term. But " + newEntries
                        + " entries were committed during the last " + reads
                        + " reads, although the servers received no write request from a client."
                        + " Leaders elected in that time: " + newLeaders + ".");
    }

    /** Checks the length of the log at the end of a run. Each write request explains one entry. */
    public void checkReadsBypassLog(long committedEntries, int termsWithLeader) {
        long maxEntries = writeRequests + allowanceWithoutWrites(reads.size(), termsWithLeader);
        Violation.unless(
                committedEntries <= maxEntries,
                Property.SIZE_BUDGET,
                () -> "Reads must write nothing to the log, apart from one no-op per term. But " + committedEntries
                        + " entries were committed, although the servers received only " + writeRequests
                        + " write requests from clients, including duplicates. Reads: " + reads.size()
                        + ". Terms with a leader: " + termsWithLeader + ".");
    }

    /** The no-ops, plus half the number of reads as a margin for other entries that a service may propose. */
    private static long allowanceWithoutWrites(int reads, int termsWithLeader) {
        return (long) MAX_NO_OPS_PER_TERM * termsWithLeader + reads / 2;
    }
}
