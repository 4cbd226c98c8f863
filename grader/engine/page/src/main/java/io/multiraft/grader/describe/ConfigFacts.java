// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.Group;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Lab 3: the latest configurations of a config server. */
final class ConfigFacts {
    private static final int VERSIONS = 3;
    private static final int MAX_BUCKETS = 16;
    private static final int MAX_LENGTH_OF_GROUPS = 60;

    private ConfigFacts() {}

    /** Only versions that are not {@code known} are queried: earlier ones never change, and need step 3C. */
    static List<Fact> read(ShownState.OfConfigs server, Map<String, Fact> known) {
        Optional<Config> latest = query(server, ConfigCommands.LATEST);
        if (latest.isEmpty()) {
            return List.of();
        }
        List<Fact> facts = new ArrayList<>();
        long latestVersion = latest.get().version();
        for (long version = Math.max(1, latestVersion - VERSIONS + 1); version < latestVersion; version++) {
            Fact fact = known.get("version:" + version);
            if (fact != null) {
                facts.add(fact);
            } else {
                query(server, version).ifPresent(config -> facts.add(of(config)));
            }
        }
        facts.add(of(latest.get()));
        return facts;
    }

    private static Optional<Config> query(ShownState.OfConfigs server, long version) {
        return ServerFacts.callCodeUnderTest(
                () -> CommandText.parse(ConfigReply.parser(), server.query().apply(version))
                        .filter(ConfigReply::hasConfig)
                        .map(reply -> ConfigEncoding.decode(reply.getConfig()))
                        .orElse(null));
    }

    /** For example {@code version 2: g1 [0, 1] g2 []}. */
    private static Fact of(Config config) {
        String groups = config.groups().keySet().stream()
                .limit(MAX_BUCKETS)
                .map(gid -> "g" + gid + " " + bucketsOf(gid, config.buckets()))
                .collect(Collectors.joining(" "));
        String text = Text.format(
                "result.config", config.version(), groups.isEmpty() ? Text.format("describe.no-groups") : groups);
        return new Fact(Fact.Kind.VERSION, "version:" + config.version(), Fact.NO_BUCKET, text);
    }

    private static String bucketsOf(long gid, List<Long> owners) {
        return IntStream.range(0, Math.min(owners.size(), MAX_BUCKETS))
                .filter(bucket -> owners.get(bucket) == gid)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(",", "[", owners.size() > MAX_BUCKETS ? "…]" : "]"));
    }

    static String nameOf(ConfigCommand command) {
        return switch (command.getCommandCase()) {
            case JOIN -> "join " + groups(command.getJoin().getGroupsList());
            case LEAVE -> "leave " + gids(command.getLeave().getGidsList());
            case MOVE ->
                Text.format(
                        "page.ui.move",
                        command.getMove().getBucket(),
                        command.getMove().getGid());
            case QUERY ->
                command.getQuery().getVersion() < 0
                        ? "query"
                        : Text.format("describe.query", command.getQuery().getVersion());
            case COMMAND_NOT_SET -> "?";
        };
    }

    static String groups(List<Group> groups) {
        return gids(Lists.transform(groups, Group::getGid));
    }

    private static String gids(List<Long> gids) {
        return Ascii.truncate(
                gids.stream().map(gid -> "g" + gid).collect(Collectors.joining(" ")), MAX_LENGTH_OF_GROUPS, "…");
    }
}
