// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.multiraft.grader.text.Text;
import java.util.function.UnaryOperator;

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

    record Put(String key, String value) implements OnKey {}

    record Get(String key) implements OnKey {}

    record SetLoad(boolean running) implements Action {}

    record SetSpeed(int slowdown) implements Action {}

    record Crash(String server) implements OnServer {}

    record Restart(String server) implements OnServer {}

    record CutOff(String server) implements OnServer {}

    record Reconnect(String server) implements OnServer {}

    /** Makes the server the leader of its group. */
    record Transfer(String server) implements OnServer {}

    /** It names the new group, so that a repetition starts no second one. */
    record AddGroup(long gid) implements OnGroups {}

    record Join(long gid) implements OnGroups {}

    record Leave(long gid) implements OnGroups {}

    record Move(int bucket, long gid) implements OnGroups {}

    /** Whether the action has no result while a group has no leader. */
    default boolean waitsForLeader() {
        return this instanceof OnKey || this instanceof Transfer || this instanceof OnGroups;
    }

    /** What the list of actions calls this one. {@code names} turns the address of a server into its name. */
    default Text title(UnaryOperator<String> names) {
        return switch (this) {
            case Put put -> Text.of("clusterpage.title.put", Quotation.of(put.key()), Quotation.of(put.value()));
            case Get get -> Text.of("clusterpage.title.get", Quotation.of(get.key()));
            case SetLoad load -> Text.of(load.running() ? "clusterpage.ui.start-load" : "clusterpage.ui.stop-load");
            case SetSpeed _ -> Text.of("clusterpage.ui.speed");
            case Crash(String server) -> Text.of("clusterpage.title.crash", names.apply(server));
            case Restart(String server) -> Text.of("clusterpage.title.restart", names.apply(server));
            case CutOff(String server) -> Text.of("clusterpage.title.cut-off", names.apply(server));
            case Reconnect(String server) -> Text.of("clusterpage.title.reconnect", names.apply(server));
            case Transfer(String server) -> Text.of("clusterpage.title.transfer", names.apply(server));
            case AddGroup(long gid) -> Text.of("clusterpage.title.add-group", gid);
            case Join(long gid) -> Text.of("clusterpage.title.join", gid);
            case Leave(long gid) -> Text.of("clusterpage.title.leave", gid);
            case Move(int bucket, long gid) -> Text.of("clusterpage.title.move", bucket, gid);
        };
    }
}
