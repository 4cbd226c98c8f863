// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.ChangeReview;
import io.multiraft.grader.cluster.CommandLines;
import io.multiraft.grader.cluster.GrpcCalls;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Starts groups and changes the configuration of a sharded cluster. */
record GroupActions(
        RunningCluster cluster, Clients clients, ConfigVersions configs, Obstacles obstacles, CommandLines commands) {
    /** More groups would not fit on the page, and each takes threads and memory. */
    private static final int MAX_GROUPS = 12;

    /** How long a change waits for a group that has just been started or restarted. */
    private static final Duration START_TIME = Duration.ofSeconds(5);

    ActionResult perform(Action.OnGroups action) {
        if (!cluster.isSharded()) {
            return ActionResult.failed(Text.of("clusterpage.not-sharded"));
        }
        return switch (action) {
            case Action.AddGroup(long gid) -> addGroup(gid);
            case Action.Join(long gid) -> join(gid);
            case Action.Leave(long gid) ->
                change(ConfigCommands.leave(List.of(gid)), Text.of("clusterpage.left", gid))
                        .withCommand(commands.forCluster("config", "leave", gid));
            case Action.Move(int bucket, long gid) ->
                change(ConfigCommands.move(bucket, gid), Text.of("clusterpage.moved", bucket, gid))
                        .withCommand(commands.forCluster("config", "move", bucket, gid));
        };
    }

    private ActionResult addGroup(long gid) {
        if (cluster.layout().groups().size() >= MAX_GROUPS) {
            return ActionResult.failed(Text.of("clusterpage.too-many-groups", MAX_GROUPS));
        } else if (!cluster.addGroup(gid, configs.latest())) {
            return ActionResult.failed(Text.of("clusterpage.not-next-group", gid));
        }
        String peers = CommandLines.addresses(cluster.layout().groups().get(gid));
        String config = CommandLines.addresses(cluster.layout().configServers());
        List<String> words = List.of(
                "server",
                "shard",
                "--gid",
                "" + gid,
                "--id",
                "N",
                "--peers",
                peers,
                "--config",
                config,
                "--data",
                "DIR");
        return ActionResult.done(Text.of("clusterpage.group-started", gid)).withCommand(CommandLines.of(words));
    }

    private ActionResult join(long gid) {
        List<Address> members = cluster.layout().groups().get(gid);
        if (members == null) {
            return ActionResult.failed(Text.of("clusterpage.unknown-group", gid));
        }
        return change(ConfigCommands.join(Map.of(gid, members)), Text.of("clusterpage.joined", gid))
                .withCommand(commands.forCluster("config", "join", gid, CommandLines.addresses(members)));
    }

    private ActionResult change(ConfigCommand command, Text effect) {
        try (GrpcCalls calls = new GrpcCalls();
                BlockingConfigClient client = clients.openConfigClient()) {
            ConfigResult latest = client.execute(ConfigCommands.query(ConfigCommands.LATEST));
            if (!(latest instanceof ConfigResult.Found found)) {
                return ActionResult.failed(Text.sentences(Text.of("clusterpage.change-not-sent"), obstacleTo(latest)));
            }
            ChangeReview review = new ChangeReview(cluster.layout().configServers(), calls, cluster.members());
            Optional<Text> refusal =
                    review.findRefusal(found.config(), command, START_TIME, /* allowsUnreachable= */ false);
            if (refusal.isPresent()) {
                return ActionResult.failed(withNames(refusal.get()).asSentence());
            }
            ConfigResult result = client.execute(command);
            if (result instanceof ConfigResult.Changed changed) {
                return ActionResult.done(Text.of("clusterpage.new-version", changed.version(), effect))
                        .withWarnings(review.warnings(client::query, changed.version()).stream()
                                .map(warning -> withNames(warning).asSentence())
                                .toList());
            } else if (result instanceof ConfigResult.Refused refused) {
                return ActionResult.failed(
                        explainRefusal(command).orElseGet(() -> Text.of("clusterpage.refused", refused.message())));
            }
            return ActionResult.unknown(Text.sentences(Text.of("clusterpage.change-gave-up"), obstacleTo(result)));
        }
    }

    private Text withNames(Text text) {
        return Text.verbatim(obstacles.observations().withNames(text.shown()));
    }

    private Text obstacleTo(ConfigResult result) {
        return obstacles.ofChange(result instanceof ConfigResult.GaveUp gaveUp ? gaveUp.reason() : result.toString());
    }

    /** The reason of the config servers is in English. The usual one is that another tab or a command was quicker. */
    private Optional<Text> explainRefusal(ConfigCommand command) {
        Optional<Set<Long>> members =
                configs.latest().map(config -> config.groups().keySet());
        if (command.hasJoin()) {
            long gid = command.getJoin().getGroups(0).getGid();
            return members.filter(all -> all.contains(gid)).map(all -> Text.of("clusterpage.has-joined", gid));
        }
        long gid = command.hasMove()
                ? command.getMove().getGid()
                : command.getLeave().getGids(0);
        return members.filter(all -> !all.contains(gid)).map(all -> Text.of("clusterpage.has-not-joined", gid));
    }
}
