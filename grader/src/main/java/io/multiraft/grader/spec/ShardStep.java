// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

/**
 * What happens in a step of a {@link ShardModelTest}. "The group" is the group under test; its neighbours are the two
 * scripted groups.
 */
public enum ShardStep {
    /** There is a new configuration. */
    CONFIGURE,
    /** A client sends a new command. */
    COMMAND,
    /** A client sends its last command again, possibly to another server or group. */
    RETRY,
    /** A neighbour adopts configurations, and clients write to its buckets. */
    ADVANCE_NEIGHBOUR,
    /** A neighbour replies to a request of the group. */
    REPLY,
    /** All neighbours, or all but one, reply to all requests of the group. */
    REPLY_TO_ALL,
    /** A delayed reply arrives at the group. */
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
    /** The group stops committing entries, or resumes if it has stopped. */
    TOGGLE_COMMIT_DELAY,
    /** A follower stops applying entries, or catches up if it already lags. */
    TOGGLE_LAG,
    /** Some servers of the group crash and restart. */
    RESTART
}
