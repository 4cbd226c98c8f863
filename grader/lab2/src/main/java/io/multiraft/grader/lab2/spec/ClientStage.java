// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.ErrorCode;
import java.time.Duration;
import java.util.Set;

/** What a client can handle after a task of lab 2 or 4. A {@link ClientModelTest} lets nothing else happen. */
public enum ClientStage {
    /** Lab 2: results and the deadline, which comes before the timeout of an attempt. */
    RESULTS,
    /** Lab 2: results and errors. No attempt times out, so random steps do not reach the deadline either. */
    RETRIES,
    /** Lab 4: the queue and the deadline. The config servers are down. */
    ROUTING_QUEUE,
    /** Lab 4: also configurations and timeouts. No server replies. */
    ROUTING_REQUESTS,
    /** Lab 4: also all replies but NOT_LEADER. */
    ROUTING_ERRORS,
    COMPLETE;

    private static final Set<ErrorCode> WITH_RESULT = Set.of(ErrorCode.OK, ErrorCode.NO_SUCH_KEY, ErrorCode.TOO_LARGE);

    /** Longer than all steps of a run together. */
    private static final Duration NEVER = Duration.ofSeconds(100);

    /** So short that every reply arrives before the deadline of its RPC. */
    private static final long SHORT_WAIT_MILLIS = 100;

    boolean handles(ErrorCode reply) {
        return switch (this) {
            case ROUTING_QUEUE, ROUTING_REQUESTS -> false;
            case RESULTS -> WITH_RESULT.contains(reply);
            case ROUTING_ERRORS -> reply != ErrorCode.NOT_LEADER;
            case RETRIES, COMPLETE -> true;
        };
    }

    boolean handlesTimeouts() {
        return compareTo(ROUTING_REQUESTS) >= 0;
    }

    private boolean handlesDeadline() {
        return this != RETRIES;
    }

    boolean permits(ClientStep step) {
        return switch (step) {
            case ClientStep.ClusterChange _ -> this != ROUTING_QUEUE;
            case ClientStep.Traffic steady ->
                handlesDeadline() && steady.traffic().stream().allMatch(this::permits);
            case ClientStep.UnhandledError _ -> this == RESULTS;
            case ClientStep.AwaitAttempts attempts -> attempts.count() == 1 || handlesTimeouts();
            case ClientStep.Wait wait -> handlesDeadline() || wait.millis() <= SHORT_WAIT_MILLIS;
            case ClientStep.Reply reply -> handles(reply.error());
            default -> true;
        };
    }

    /** The {@code usual} options, changed so that no timer fires that the client cannot handle. */
    KvClientOptions restrict(KvClientOptions usual) {
        Duration deadline = handlesDeadline() ? usual.deadline() : NEVER.multipliedBy(3);
        Duration late = handlesDeadline() ? deadline.plusMillis(200) : NEVER;
        return new KvClientOptions(handlesTimeouts() ? usual.attemptTimeout() : late, usual.backoff(), deadline);
    }
}
