// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.spec.ShardStepGenerator.Kind;
import java.util.List;
import java.util.stream.Stream;

/**
 * What can happen in the model-based tests of a shard group, for each step of lab 4. A kind of step that is listed
 * several times is drawn more often.
 */
public enum ShardTestProfile {
    /** Step 4A: a single configuration, commands of clients, restarts and new leaders. */
    ROUTING(
            Kind.CONFIGURE,
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.COMMAND,
            Kind.RETRY,
            Kind.RETRY,
            Kind.WAIT,
            Kind.CHANGE_LEADER,
            Kind.TOGGLE_COMMIT_DELAY,
            Kind.TOGGLE_LAG,
            Kind.RESTART),

    /** Step 4B: buckets move. */
    MIGRATION(Stream.of(commandsAndFaults(), migration()).flatMap(List::stream).toArray(Kind[]::new)),

    /** Step 4C: buckets must be served while others move. */
    AVAILABILITY(
            Stream.of(commandsAndFaults(), migration()).flatMap(List::stream).toArray(Kind[]::new)),

    /** Step 4D: previous owners delete their copies. */
    GARBAGE(Stream.of(
                    commandsAndFaults(),
                    migration(),
                    List.of(Kind.DELETE, Kind.DELETE, Kind.DELETE, Kind.REPEAT_REQUEST, Kind.ELECT_LAGGING_SERVER))
            .flatMap(List::stream)
            .toArray(Kind[]::new));

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<Kind> kinds;

    ShardTestProfile(Kind... kinds) {
        this.kinds = List.of(kinds);
    }

    private static List<Kind> commandsAndFaults() {
        return List.of(
                Kind.COMMAND,
                Kind.COMMAND,
                Kind.RETRY,
                Kind.RETRY,
                Kind.WAIT,
                Kind.CHANGE_LEADER,
                Kind.TOGGLE_COMMIT_DELAY,
                Kind.TOGGLE_LAG,
                Kind.RESTART);
    }

    private static List<Kind> migration() {
        return List.of(
                Kind.CONFIGURE,
                Kind.CONFIGURE,
                Kind.CONFIGURE,
                Kind.ADVANCE_NEIGHBOUR,
                Kind.ADVANCE_NEIGHBOUR,
                Kind.ADVANCE_NEIGHBOUR,
                Kind.REPLY,
                Kind.REPLY,
                Kind.REPLY_TO_ALL,
                Kind.REPLY_TO_ALL,
                Kind.REPLY_TO_ALL,
                Kind.DELIVER_LATE_REPLY,
                Kind.PULL,
                Kind.PULL,
                Kind.PULL,
                Kind.PULL,
                Kind.REPEAT_REQUEST,
                Kind.WAIT);
    }

    List<Kind> kinds() {
        return kinds;
    }

    /** Whether buckets move. */
    boolean hasMigration() {
        return this != ROUTING;
    }

    /** Whether a group must serve its buckets while it is waiting for others. */
    boolean hasAvailability() {
        return this == AVAILABILITY || this == GARBAGE;
    }

    /** Whether previous owners delete their copies. */
    boolean hasDeletion() {
        return this == GARBAGE;
    }
}
