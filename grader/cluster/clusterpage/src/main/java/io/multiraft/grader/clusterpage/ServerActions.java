// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.CommandLines;
import io.multiraft.grader.cluster.GroupAdmin;
import io.multiraft.grader.cluster.GroupChangeException;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;

/** Crashes, restarts, cuts off and reconnects the servers of this process, and transfers the leadership to them. */
record ServerActions(
        RunningCluster cluster,
        Conditions conditions,
        Observations observations,
        Obstacles obstacles,
        CommandLines commands) {

    ActionResult perform(Action.OnServer action) {
        return observations.nodes().entrySet().stream()
                .filter(node -> node.getKey().text().equals(action.server()))
                .findFirst()
                .map(node -> perform(
                        action,
                        node.getKey(),
                        ClusterView.nameOf(node.getValue().identity())))
                .orElseGet(() -> ActionResult.failed(Text.of("clusterpage.unknown-server", action.server())));
    }

    private ActionResult perform(Action.OnServer action, Address server, String name) {
        return switch (action) {
            case Action.Crash _ -> {
                cluster.crash(server);
                yield report(Text.of("clusterpage.crashed", name));
            }
            case Action.Restart _ ->
                cluster.restart(server)
                        ? report(Text.of("clusterpage.restarted", name))
                        : ActionResult.failed(Text.of("clusterpage.already-runs", name));
            case Action.Transfer _ ->
                transferTo(server, name).withCommand(commands.forCluster("group", "transfer", server.text()));
            case Action.CutOff _ -> {
                conditions.cutOff(server);
                yield report(Text.of("clusterpage.cut-off", name));
            }
            case Action.Reconnect _ -> {
                conditions.reconnect(server);
                yield report(Text.of("clusterpage.reconnected", name));
            }
        };
    }

    private ActionResult transferTo(Address server, String name) {
        List<Address> group = cluster.layout().groupOf(server);
        if (group.isEmpty()) {
            return ActionResult.failed(Text.of("clusterpage.unknown-server", name));
        }
        GrpcCalls calls = new GrpcCalls(cluster.destination().requiredCluster(), Clients.LONGEST_DEADLINE);
        try (GroupAdmin admin =
                new GroupAdmin(group, Clients.DEADLINE, waitingFor -> {}, new SlowedCalls(calls, conditions))) {
            admin.transfer(Optional.of(server));
            return report(Text.of("clusterpage.transferred", name));
        } catch (GroupChangeException e) {
            Text reason = obstacles
                    .ofGroupOf(server.text())
                    .orElseGet(() -> Text.verbatim(observations.withNames(e.getMessage()))
                            .asSentence());
            return e.reason() == GroupChangeException.Reason.TIMED_OUT
                    ? ActionResult.unknown(reason)
                    : ActionResult.failed(reason);
        }
    }

    private ActionResult report(Text effect) {
        observations.events().addAction(effect);
        return ActionResult.done(effect);
    }
}
