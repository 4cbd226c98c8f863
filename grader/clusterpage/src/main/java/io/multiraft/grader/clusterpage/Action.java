// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.Optional;

/** A request of the page. It cannot name a file or a command: servers and groups are only looked up in the cluster. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "action")
@JsonSubTypes({
    @JsonSubTypes.Type(name = "put", value = Action.Put.class),
    @JsonSubTypes.Type(name = "get", value = Action.Get.class),
    @JsonSubTypes.Type(name = "load", value = Action.SetLoad.class),
    @JsonSubTypes.Type(name = "speed", value = Action.SetSpeed.class),
    @JsonSubTypes.Type(name = "crash", value = Action.Crash.class),
    @JsonSubTypes.Type(name = "restart", value = Action.Restart.class),
    @JsonSubTypes.Type(name = "cut-off", value = Action.CutOff.class),
    @JsonSubTypes.Type(name = "reconnect", value = Action.Reconnect.class),
    @JsonSubTypes.Type(name = "transfer", value = Action.Transfer.class),
    @JsonSubTypes.Type(name = "add-group", value = Action.AddGroup.class),
    @JsonSubTypes.Type(name = "join", value = Action.Join.class),
    @JsonSubTypes.Type(name = "leave", value = Action.Leave.class),
    @JsonSubTypes.Type(name = "move", value = Action.Move.class)
})
sealed interface Action {
    /** An action on one server. */
    sealed interface OnServer extends Action {
        /** The address of the server. */
        String server();
    }

    /** An action that only a sharded cluster has. */
    sealed interface OnGroups extends Action {}

    record Put(String key, String value) implements Action {}

    record Get(String key) implements Action {}

    record SetLoad(boolean running) implements Action {}

    record SetSpeed(int slowdown) implements Action {}

    record Crash(String server) implements OnServer {}

    record Restart(String server) implements OnServer {}

    record CutOff(String server) implements OnServer {}

    record Reconnect(String server) implements OnServer {}

    /** Makes the server the leader of its group. */
    record Transfer(String server) implements OnServer {}

    record AddGroup() implements OnGroups {}

    record Join(long gid) implements OnGroups {}

    record Leave(long gid) implements OnGroups {}

    record Move(int bucket, long gid) implements OnGroups {}

    /** Whether the action has no result while a group has no leader. */
    default boolean waitsForLeader() {
        return this instanceof Put || this instanceof Get || this instanceof Transfer || this instanceof OnGroups;
    }

    /** Parses the body of a request; empty unless it has exactly the fields of an action. */
    static Optional<Action> parse(byte[] json) {
        try {
            return Optional.ofNullable(Parser.JSON.readValue(json, Action.class));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** An interface cannot have a private field. */
    final class Parser {
        private static final ObjectMapper JSON = JsonMapper.builder()
                .enable(
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .build();

        private Parser() {}
    }
}
