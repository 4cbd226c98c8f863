// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.digest;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.host.rpc.DigestReply;
import io.multiraft.host.rpc.DigestReply.State;
import io.multiraft.host.rpc.DigestRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.raft.Snapshot;
import io.multiraft.raft.StateMachine;
import io.multiraft.storage.Cursor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Stands between Raft and a state machine, and answers requests for the digest of the state at an applied index. */
public final class DigestingStateMachine implements StateMachine {
    /** A job may keep a cursor open, so their number and their time without a request are limited. */
    private static final int MAX_JOBS = 16;

    private static final Duration EXPIRY = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(1);

    private final StateMachine machine;
    private final Supplier<Cursor> reader;
    private final Map<DigestRequest, DigestJob> jobs = new LinkedHashMap<>();
    private NodeContext context;

    /** Wraps {@code machine}; {@code reader} scans the current records that all members must have in common. */
    public DigestingStateMachine(StateMachine machine, Supplier<Cursor> reader) {
        this.machine = machine;
        this.reader = reader;
    }

    /** To be called while the node starts. */
    public void serve(NodeContext nodeContext, Services services) {
        context = nodeContext;
        services.handle(
                StatusServiceGrpc.getDigestMethod(),
                request -> handle(request).setLastApplied(appliedIndex()).build());
    }

    private DigestReply.Builder handle(DigestRequest request) {
        if (!jobs.containsKey(request)) {
            if (request.getIndex() < appliedIndex()) {
                return DigestReply.newBuilder().setState(State.MISSED);
            } else if (jobs.size() == MAX_JOBS) {
                return DigestReply.newBuilder().setState(State.WAITING);
            }
            jobs.put(request, new DigestJob(request.getIndex()));
        }
        String timer = "digest/expire/" + request.getId() + "/" + request.getIndex();
        context.setTimer(timer, EXPIRY, () -> jobs.remove(request).close());
        beginDueJobs();
        return jobs.get(request).reply();
    }

    private void beginDueJobs() {
        for (DigestJob job : jobs.values()) {
            if (job.beginIfDue(appliedIndex(), reader)) {
                scheduleSlice();
            }
        }
    }

    /** The newest job goes first, because the client may have given up the others. */
    private void scheduleSlice() {
        context.setTimer("digest/read", PAUSE, () -> {
            Optional<DigestJob> newest = Streams.findLast(jobs.values().stream().filter(DigestJob::isReading));
            if (newest.isPresent()) {
                newest.get().readSlice();
                scheduleSlice();
            }
        });
    }

    @Override
    public void apply(long index, ByteString command) {
        machine.apply(index, command);
        if (!jobs.isEmpty()) {
            beginDueJobs();
        }
    }

    @Override
    public long appliedIndex() {
        return machine.appliedIndex();
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void install(long lastIncludedIndex, String keyspace) {
        machine.install(lastIncludedIndex, keyspace);
    }
}
