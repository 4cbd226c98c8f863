// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.BlockingKvClient;
import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.CommandLines;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.shard.Key2BucketID;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Puts or gets a key with a new client, as {@code ./lab kv} does, and follows the command to its log entry. */
record KeyActions(
        RunningCluster cluster,
        Clients clients,
        Observations observations,
        Obstacles obstacles,
        CommandLines commands) {
    ActionResult put(String key, String value) {
        return execute(Operation.PUT, key, value).withCommand(commands.forCluster("kv", "put", key, value));
    }

    ActionResult get(String key) {
        return execute(Operation.GET, key, "").withCommand(commands.forCluster("kv", "get", key));
    }

    private ActionResult execute(Operation operation, String key, String value) {
        CharsetEncoder utf8 = StandardCharsets.UTF_8.newEncoder();
        return utf8.canEncode(key) && utf8.canEncode(value)
                ? execute(KvCommands.command(operation, key, value))
                : ActionResult.failed(Text.of("clusterpage.incomplete-character"));
    }

    private ActionResult execute(KvCommand command) {
        FollowedCommand followed = new FollowedCommand(command, new AtomicReference<>());
        observations.followed().add(followed);
        try (BlockingKvClient client = clients.openKvClient()) {
            return executeWith(client, command).withRoute(routeOf(followed));
        } finally {
            observations.followed().remove(followed);
        }
    }

    private ActionResult executeWith(BlockingKvClient client, KvCommand command) {
        try {
            return describe(command, client.execute(command.getOperation(), command.getKey(), command.getValue()));
        } catch (CannotRunException e) {
            return withoutResult(command, Text.verbatim(e.getMessage()).asSentence());
        }
    }

    private ActionResult describe(KvCommand command, KvResult result) {
        Text key = Quotation.of(command.getKey());
        return switch (result) {
            case KvResult.Done _ ->
                ActionResult.done(Text.of("clusterpage.stored", key, Quotation.of(command.getValue())));
            case KvResult.Found found ->
                ActionResult.done(Text.of("clusterpage.found", key, Quotation.of(found.value())));
            case KvResult.NoSuchKey _ -> ActionResult.done(Text.of("clusterpage.no-such-key", key));
            case KvResult.TooLarge tooLarge ->
                ActionResult.failed(
                        Text.of("cluster.too-large", tooLarge.limitBytes()).asSentence());
            case KvResult.GaveUp gaveUp ->
                withoutResult(command, obstacles.ofCommand(bucketOf(command, cluster.layout()), gaveUp.reason()));
        };
    }

    private static ActionResult withoutResult(KvCommand command, Text reason) {
        return command.getOperation() == Operation.GET
                ? ActionResult.failed(Text.sentences(Text.of("clusterpage.read-gave-up"), reason))
                : ActionResult.unknown(Text.sentences(Text.of("clusterpage.write-gave-up"), reason));
    }

    /** Null if the cluster is a single group. */
    private static Integer bucketOf(KvCommand command, RunningCluster.Layout layout) {
        return layout.isSharded() ? Key2BucketID.of(command.getKey(), layout.buckets()) : null;
    }

    private ActionResult.Route routeOf(FollowedCommand followed) {
        RunningCluster.Layout layout = cluster.layout();
        List<Text> steps = new ArrayList<>();
        Integer bucket = bucketOf(followed.command(), layout);
        if (bucket != null) {
            steps.add(Text.of("clusterpage.route.bucket", bucket));
        }
        Optional<FollowedCommand.Execution> execution =
                Optional.ofNullable(followed.execution().get());
        execution.ifPresent(done -> steps.addAll(stepsOf(done, followed.command(), layout)));
        return new ActionResult.Route(
                bucket,
                execution.map(done -> done.address().text()).orElse(null),
                execution.flatMap(FollowedCommand.Execution::index).orElse(null),
                steps.stream().map(Text::shown).toList());
    }

    private static List<Text> stepsOf(
            FollowedCommand.Execution execution, KvCommand command, RunningCluster.Layout layout) {
        List<Text> steps = new ArrayList<>();
        layout.groups().forEach((gid, members) -> {
            if (layout.isSharded() && members.contains(execution.address())) {
                steps.add(Text.of("clusterpage.route.group", gid));
            }
        });
        steps.add(Text.of("clusterpage.route.leader", ClusterView.nameOf(execution.server())));
        if (execution.index().isPresent()) {
            steps.add(Text.of("clusterpage.route.index", execution.index().get()));
        } else if (command.getOperation() == Operation.GET) {
            steps.add(Text.of("clusterpage.route.no-entry"));
        }
        return steps;
    }
}
