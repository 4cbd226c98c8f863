// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.ErrorCode;
import java.time.Duration;
import java.util.Set;

/** What a client can handle after a task of lab 2 or 4. A {@link ClientModelTest} lets nothing else happen. */
public enum ClientStage {
    /** Lab 2: results. No timer fires. */
    RESULTS,
    /** Lab 2: also the errors after which the client retries. */
    RETRIES,
    /** Lab 2: also timeouts, but not the deadline. */
    TIMEOUTS,
    /** Lab 4: the queue and the deadline. The config servers are down. */
    ROUTING_QUEUE,
    /** Lab 4: also configurations. No server replies, and the deadline comes before the timeout of an attempt. */
    ROUTING_REQUESTS,
    /** Lab 4: also results. */
    ROUTING_RESULTS,
    /** Lab 4: also timeouts. */
    ROUTING_TIMEOUTS,
    /** Lab 4: also all errors but NOT_LEADER. */
    ROUTING_ERRORS,
    COMPLETE;

    private static final Set<ErrorCode> WITH_RESULT = Set.of(ErrorCode.OK, ErrorCode.NO_SUCH_KEY, ErrorCode.TOO_LARGE);

    /** Longer than all steps of a run together. */
    private static final Duration NEVER = Duration.ofSeconds(100);

    private static final long LONG_WAIT_MILLIS = 3_000;

    /** So short that every reply arrives before the deadline of its RPC. */
    private static final long SHORT_WAIT_MILLIS = 100;

    boolean handles(ErrorCode reply) {
        return switch (this) {
            case ROUTING_QUEUE, ROUTING_REQUESTS -> false;
            case RESULTS, ROUTING_RESULTS, ROUTING_TIMEOUTS -> WITH_RESULT.contains(reply);
            case RETRIES, TIMEOUTS -> reply != ErrorCode.SUPERSEDED;
            case ROUTING_ERRORS -> reply != ErrorCode.NOT_LEADER;
            case COMPLETE -> true;
        };
    }

    boolean handlesTimeouts() {
        return this == TIMEOUTS || compareTo(ROUTING_TIMEOUTS) >= 0;
    }

    private boolean handlesDeadline() {
        return compareTo(ROUTING_QUEUE) >= 0;
    }

    boolean permits(ClientStep step) {
        if (step instanceof ClientStep.ClusterChange) {
            return this != ROUTING_QUEUE;
        } else if (step instanceof ClientStep.Traffic steady) {
            return handlesDeadline() && steady.traffic().stream().allMatch(this::permits);
        } else if (step instanceof ClientStep.UnhandledError) {
            return this == RESULTS || this == ROUTING_RESULTS;
        } else if (step instanceof ClientStep.Wait wait) {
            return handlesDeadline() || wait.millis() <= (handlesTimeouts() ? LONG_WAIT_MILLIS : SHORT_WAIT_MILLIS);
        }
        return !(step instanceof ClientStep.Reply reply) || handles(reply.error());
    }

    /** The {@code usual} options, changed so that no timer fires that the client cannot handle. */
    KvClientOptions restrict(KvClientOptions usual) {
        Duration deadline = handlesDeadline() ? usual.deadline() : NEVER.multipliedBy(3);
        Duration late = handlesDeadline() ? deadline.plusMillis(200) : NEVER;
        return new KvClientOptions(handlesTimeouts() ? usual.attemptTimeout() : late, usual.backoff(), deadline);
    }
}
