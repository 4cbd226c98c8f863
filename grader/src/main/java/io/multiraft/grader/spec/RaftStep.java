// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

/**
 * A step of a model-based test. Its numbers choose among what is possible when the step is executed: "the latest
 * request", "an entry before the end of the server's log". A step for which nothing is possible does nothing. So any
 * steps can be removed from a test.
 *
 * @param peer a number that chooses the peer that acts
 * @param choice a number that chooses what the peer does in detail
 * @param amount a number that chooses how many entries, records or milliseconds
 */
public record RaftStep(Kind kind, int peer, int choice, int amount) {

    /** What happens in a step. */
    public enum Kind {
        /** A peer starts an election and asks the server for its vote. */
        REQUEST_VOTE,
        /** A leader among the peers sends the server AppendEntries. */
        APPEND_ENTRIES,
        /** A leader among the peers sends the server a chunk of a snapshot. */
        INSTALL_SNAPSHOT,
        /** An earlier request arrives again. */
        REPEAT_REQUEST,
        /** A peer replies to a request of the server. */
        REPLY,
        /** A delayed reply reaches the server. */
        DELIVER_LATE_REPLY,
        /** A peer that has started an election in a higher term replies to a request of the server. */
        REPLY_IN_HIGHER_TERM,
        /** All peers, or all but one or two, reply to the requests of the server. */
        ALL_REPLY,
        /** Nothing happens for some time. */
        WAIT,
        /** The service proposes a command to the server. */
        PROPOSE,
        /** The server crashes and restarts. */
        RESTART,
        /** The service asks the server to compact its log. */
        COMPACT,
        /** The service requests a read index from the server. */
        READ
    }
}
