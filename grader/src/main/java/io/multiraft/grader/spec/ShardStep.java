// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

/** What happens in a step of a {@link ShardModelTest}. */
public enum ShardStep {
    /** There is a new configuration. */
    CONFIGURE,
    /** A client sends a new command. */
    COMMAND,
    /** A client repeats its last command, possibly with another server or group. */
    RETRY,
    /** A neighbour adopts configurations, and clients write to its buckets. */
    PROCEED,
    /** A neighbour replies to a request of the group. */
    REPLY,
    /** The neighbours reply to all requests of the group, or all neighbours but one. */
    REPLY_TO_ALL,
    /** A reply to the group arrives that was delayed. */
    DELIVER_LATE_REPLY,
    /** A neighbour requests chunks of a bucket from a server of the group. */
    PULL,
    /** A neighbour asks a server of the group to delete a frozen copy. */
    DELETE,
    /** An earlier request of a neighbour arrives again, possibly at another server. */
    REPEAT_REQUEST,
    /** Nothing happens for some time. */
    WAIT,
    /** Another server becomes the leader of the group. */
    CHANGE_LEADER,
    /** A server that lags becomes the leader. Earlier Delete requests arrive again before it has applied its log. */
    ELECT_LAGGING_SERVER,
    /** New entries are not committed for some time. */
    DELAY_COMMITS,
    /** A server applies no entries for some time. */
    LAG,
    /** Some servers of the group crash and restart. */
    RESTART
}
