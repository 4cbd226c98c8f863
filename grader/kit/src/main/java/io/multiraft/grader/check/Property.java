// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

/** The properties that the grader checks. Reports refer to them by name, and so do the mutants that test the grader. */
public enum Property {
    VOTE_ONCE("A server votes for at most one candidate in each term, even if it restarts (Raft §5.2)."),

    ELECTION_SAFETY("At most one leader is elected in a term, and only with the votes of a majority (Raft §5.2)."),

    LOG_MATCHING("Two logs that have the same term at an index hold the same entries up to and including that "
            + "index (Raft §5.3)."),

    LEADER_COMPLETENESS("A committed entry is in the log of every later leader, and no entry counts as committed "
            + "before this is certain (Raft §5.4)."),

    STATE_MACHINE_SAFETY("No two servers apply different commands at the same index, and no server applies an "
            + "uncommitted entry."),

    APPLY_ORDER("Committed entries are applied in the order of their indices, without gaps or repetitions."),

    MONOTONICITY("A server's term never decreases, and neither does its commit index until it restarts."),

    DURABILITY("What a server has confirmed to others is not lost, not even in a crash."),

    DETERMINISM("The same log leads to the same state on all servers, and the same events to the same behaviour "
            + "in each run."),

    FORBIDDEN_API("A node uses nothing but its context and harmless parts of the Java library: no files, connections, "
            + "threads or reflection."),

    PROTOCOL("A server handles each message as the handout specifies."),

    CONFIG_BALANCE("Buckets are distributed over the groups as evenly as possible."),

    CONFIG_MINIMAL_MOVES("No more buckets move to another group than necessary."),

    CONFIG_HISTORY("Configurations are numbered consecutively, have the same number of buckets, and never change."),

    SINGLE_OWNER("At most one group serves a bucket at a time."),

    HANDOVER("A bucket arrives at its new owner exactly as the previous owner left it."),

    EXACTLY_ONCE("A client's command takes effect exactly once, however often it is sent."),

    LINEARIZABILITY("All results are consistent with one order of the operations that respects real time."),

    LIVENESS("The system makes progress as soon as a majority of the servers run and can communicate."),

    AVAILABILITY("A bucket is served without interruption unless it moves, and its move does not wait for "
            + "other buckets."),

    RPC_BUDGET("No more messages are sent than necessary, and none are delayed without need."),

    SIZE_BUDGET("Messages and stored data stay within their size limits, and obsolete data is deleted."),

    CRASH("Every handler of a node returns, without throwing an exception.");

    private final String meaning;

    Property(String meaning) {
        this.meaning = meaning;
    }

    /** The property as a sentence. */
    public String meaning() {
        return meaning;
    }
}
