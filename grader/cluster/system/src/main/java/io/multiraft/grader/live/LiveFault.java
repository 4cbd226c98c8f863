// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * A scheduled fault. The affected servers are chosen only when it begins, because the leader is not known in advance.
 *
 * @param group index of the affected group, from 0
 * @param kind the kind of fault
 * @param target the affected servers of the group
 * @param seed seed for the remaining random choices, for example which follower is affected
 * @param startMillis start time, relative to the end of the episode's gap
 * @param durationMillis duration of the fault
 */
public record LiveFault(
        @JsonProperty("group") int group,
        @JsonProperty("kind") Kind kind,
        @JsonProperty("target") Target target,
        @JsonProperty("draw") int seed,
        @JsonProperty("afterMillis") long startMillis,
        @JsonProperty("forMillis") long durationMillis) {

    /** Kinds of faults. */
    public enum Kind {
        /** The process is killed with SIGKILL and restarted later. */
        KILL,
        /** The process is stopped with SIGSTOP and continued with SIGCONT. */
        PAUSE,
        /** Messages between the server and other servers are blocked. */
        CUT,
        /** Messages between the server and other servers are blocked in one direction. */
        CUT_ONE_WAY,
        /** Messages between the clients and the server are blocked, but not those between servers. */
        CUT_FROM_CLIENTS,
        /** Messages between the server and other servers are delayed. */
        SLOW,
        /** A server is restarted with an empty data directory. */
        WIPE,
        /** A server is restarted with the data directory of another cluster. */
        SWAP,
        /** The leader hands over to another server. */
        TRANSFER,
        /** A new server replaces a member, which may have lost its disk. */
        REPLACE;

        /** Whether this is a {@link GroupChange}, which is the first fault of its episode. */
        boolean isGroupChange() {
            return this == TRANSFER || this == REPLACE;
        }

        /** Whether this is a {@link DirectoryMistake}, which is an episode of its own. */
        boolean isDirectoryMistake() {
            return this == WIPE || this == SWAP;
        }

        /** The name in reports and in JSON. */
        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Which servers of a group are affected. If no leader is known, a random server takes its place. */
    public enum Target {
        /** The leader. */
        LEADER,
        /** A server that is not the leader. */
        FOLLOWER,
        /** A majority that includes the leader. */
        MAJORITY,
        /** All servers. */
        EVERYBODY;

        /** The name in JSON. */
        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The same fault in the group with this index. */
    LiveFault inGroup(int index) {
        return new LiveFault(index, kind, target, seed, startMillis, durationMillis);
    }

    /** End time, relative to the end of the episode's gap. */
    long endMillis() {
        return startMillis + durationMillis;
    }
}
