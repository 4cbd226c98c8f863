// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.multiraft.grader.text.Text;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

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

    /** A command of the client. */
    sealed interface OnKey extends Action {
        String key();
    }

    /** An action that only a sharded cluster has. */
    sealed interface OnGroups extends Action {}

    record Put(String key, String value) implements OnKey {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.put", Quotation.of(key), Quotation.of(value));
        }
    }

    record Get(String key) implements OnKey {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.get", Quotation.of(key));
        }
    }

    record SetLoad(boolean running) implements Action {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of(running ? "clusterpage.ui.start-load" : "clusterpage.ui.stop-load");
        }
    }

    record SetSpeed(int slowdown) implements Action {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.ui.speed");
        }
    }

    record Crash(String server) implements OnServer {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.crash", names.apply(server));
        }
    }

    record Restart(String server) implements OnServer {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.restart", names.apply(server));
        }
    }

    record CutOff(String server) implements OnServer {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.cut-off", names.apply(server));
        }
    }

    record Reconnect(String server) implements OnServer {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.reconnect", names.apply(server));
        }
    }

    /** Makes the server the leader of its group. */
    record Transfer(String server) implements OnServer {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.transfer", names.apply(server));
        }
    }

    /** It names the new group, so that a repetition starts no second one. */
    record AddGroup(long gid) implements OnGroups {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.add-group", gid);
        }
    }

    record Join(long gid) implements OnGroups {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.join", gid);
        }
    }

    record Leave(long gid) implements OnGroups {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.leave", gid);
        }
    }

    record Move(int bucket, long gid) implements OnGroups {
        @Override
        public Text title(UnaryOperator<String> names) {
            return Text.of("clusterpage.title.move", bucket, gid);
        }
    }

    /** Whether the action has no result while a group has no leader. */
    default boolean waitsForLeader() {
        return this instanceof OnKey || this instanceof Transfer || this instanceof OnGroups;
    }

    /** What the list of actions calls this one. {@code names} turns the address of a server into its name. */
    Text title(UnaryOperator<String> names);

    /** Parses the body of a request; empty unless it has exactly the fields of an action. */
    static Optional<Action> parse(byte[] json) {
        try {
            return Optional.ofNullable(Parser.JSON.readValue(json, Action.class));
        } catch (JacksonException e) {
            return Optional.empty();
        }
    }

    /** An interface cannot have a private field. */
    final class Parser {
        private static final ObjectMapper JSON = JsonMapper.builder()
                .enable(
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .build();

        private Parser() {}
    }
}
