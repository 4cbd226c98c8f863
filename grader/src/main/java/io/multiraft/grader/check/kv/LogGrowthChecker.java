// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.raft.RaftMonitor;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Checks that reads do not go through the log. It sends one read after the other while the clients under test are idle,
 * and counts the entries that are committed meanwhile. So it does not depend on how a service encodes its entries, and
 * the code under test cannot raise the limit with requests of its own.
 */
public final class LogGrowthChecker implements Observer {
    private static final int READS = 20;

    /** A leader may append a no-op when it is elected, and its service may propose another one. */
    private static final int MAX_NO_OPS_PER_TERM = 2;

    private final Simulation simulation;
    private final RaftMonitor monitor;
    private final long committedBefore;
    private final int termsBefore;
    private int completedReads;

    /** Late copies of earlier writes that the grader's clients have sent. */
    private long writeRequests;

    /** Starts counting entries. */
    public LogGrowthChecker(Simulation simulation, RaftMonitor monitor) {
        this.simulation = simulation;
        this.monitor = monitor;
        this.committedBefore = monitor.committedIndex();
        this.termsBefore = monitor.countTermsWithLeader();
        simulation.addObserver(this);
    }

    /** Starts the reads; {@code client} executes a command with a client of the grader. */
    public void startReads(BiConsumer<KvCommand, Consumer<KvResult>> client) {
        client.accept(KvCommands.command(Operation.GET, "k", ""), result -> {
            completedReads++;
            if (!areReadsComplete()) {
                startReads(client);
            }
        });
    }

    /** Whether all reads have their results. */
    public boolean areReadsComplete() {
        return completedReads == READS;
    }

    @Override
    public void onDeliver(Message message) {
        if (!message.isReply()
                && message.methodName().equals("DoCommand")
                && simulation.isScripted(message.from())
                && message.parse(KvRequest.parser()).getCommand().getOperation() != Operation.GET) {
            writeRequests++;
        }
    }

    /**
     * Checks how much the log has grown. Each write request and each no-op explains one entry. Half the number of reads
     * is added as a margin for other entries that a service may propose.
     */
    public void checkReadsBypassedLog() {
        long entries = monitor.committedIndex() - committedBefore;
        int newTerms = monitor.countTermsWithLeader() - termsBefore;
        Violation.unless(
                entries <= writeRequests + (long) MAX_NO_OPS_PER_TERM * newTerms + READS / 2,
                Property.SIZE_BUDGET,
                () -> "Reads must write nothing to the log, but " + entries + " entries were committed during "
                        + completedReads + " reads. Write requests in that time: " + writeRequests
                        + ". New leaders: " + newTerms + ".");
    }
}
