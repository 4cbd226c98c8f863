// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import static io.multiraft.grader.lab3.campaign.ConfigCommandGenerator.join;
import static io.multiraft.grader.tests.ConfigCluster.groups;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.Group;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The {@link Cases} of a {@link ConfigModelTest}, for ten buckets. Each has two forms, because a Join without rebalancing
 * must meet the same checks as any other.
 */
final class ConfigCases {
    static final int BUCKETS = 10;

    private static final ConfigCommand FIRST_JOIN = ConfigCommands.join(groups(1, 2));
    private static final ConfigCommand JOIN = ConfigCommands.join(groups(3));
    private static final ConfigCommand LEAVE = ConfigCommands.leave(List.of(1L));
    private static final ConfigCommand MOVE = ConfigCommands.move(0, 2);

    private ConfigCases() {}

    static List<List<ConfigStep>> of(ConfigTestProfile profile) {
        List<List<ConfigStep>> cases = new ArrayList<>();
        for (UnaryOperator<ConfigCommand> form :
                List.<UnaryOperator<ConfigCommand>>of(command -> command, ConfigCases::withoutRebalancing)) {
            cases.addAll(
                    switch (profile) {
                        case COMMANDS -> withEach(List.of(List.of()), form);
                        case HISTORY -> withEach(recoveries(), form);
                        case BUCKET_COUNTS -> withOtherBucketCounts(form);
                    });
        }
        return cases;
    }

    /** What happens after each command: nothing, a restart, or a snapshot for the server that lags. */
    private static List<List<ConfigStep>> recoveries() {
        return List.of(
                List.of(), List.of(new ConfigStep.Restart(Pick.FIRST)), List.of(new ConfigStep.InstallSnapshot()));
    }

    private static List<List<ConfigStep>> withEach(
            List<List<ConfigStep>> interludes, UnaryOperator<ConfigCommand> form) {
        List<ConfigCommand> invalid = Cases.concat(
                List.copyOf(invalidJoins().values()),
                List.copyOf(invalidLeavesAndMoves().values()));
        List<List<ConfigStep>> cases = new ArrayList<>();
        for (List<ConfigCommand> commands :
                List.of(equalCommands(), Cases.concat(List.of(FIRST_JOIN), invalid), invalid)) {
            for (List<ConfigStep> interlude : interludes) {
                cases.add(commands.stream()
                        .map(command -> new ConfigStep.Given(form.apply(command), /* hasOtherBucketCount= */ false))
                        .flatMap(step -> Stream.concat(Stream.of(step), interlude.stream()))
                        .toList());
            }
        }
        return cases;
    }

    /** Other clients send each command again, at once and after later commands have built on it or undone it. */
    private static List<ConfigCommand> equalCommands() {
        ConfigCommand moveBack = ConfigCommands.move(0, 1);
        ConfigCommand leaveOthers = ConfigCommands.leave(List.of(3L, 2L));
        ConfigCommand joinElsewhere = join(group(1, "z:1", "y:1"));
        return Cases.concat(
                List.of(FIRST_JOIN, FIRST_JOIN, MOVE, MOVE, moveBack, MOVE, JOIN, MOVE, JOIN),
                List.of(LEAVE, LEAVE, moveBack, FIRST_JOIN, joinElsewhere, moveBack, LEAVE),
                List.of(leaveOthers, MOVE, FIRST_JOIN, MOVE, JOIN));
    }

    /** Each kind of command is the first one, and has the wrong number of buckets before and after that. */
    private static List<List<ConfigStep>> withOtherBucketCounts(UnaryOperator<ConfigCommand> form) {
        List<ConfigCommand> kinds = List.of(form.apply(JOIN), LEAVE, MOVE);
        List<ConfigStep> wrong = kinds.stream()
                .<ConfigStep>map(command -> new ConfigStep.Given(command, /* hasOtherBucketCount= */ true))
                .toList();
        List<ConfigStep> valid = List.of(new ConfigStep.Given(FIRST_JOIN, /* hasOtherBucketCount= */ false));
        List<List<ConfigStep>> cases = new ArrayList<>();
        for (ConfigCommand first : kinds) {
            List<ConfigStep> start = List.of(new ConfigStep.Given(first, /* hasOtherBucketCount= */ false));
            recoveries().forEach(recovery -> cases.add(Cases.concat(wrong, start, recovery, wrong, valid, wrong)));
        }
        return cases;
    }

    private static ConfigCommand withoutRebalancing(ConfigCommand command) {
        return command.hasJoin()
                ? join(/* noRebalance= */ true, command.getJoin().getGroupsList())
                : command;
    }

    /** By the name of their flaw, for a configuration with the groups 1 and 2. */
    static Map<String, ConfigCommand> invalidJoins() {
        Map<String, ConfigCommand> invalidCommands = new LinkedHashMap<>();
        invalidCommands.put("joined-group", ConfigCommands.join(groups(2)));
        invalidCommands.put("new-and-joined-group", ConfigCommands.join(groups(3, 1)));
        invalidCommands.put("join-gid-0", ConfigCommands.join(groups(0)));
        invalidCommands.put("negative-gid", ConfigCommands.join(groups(-5)));
        invalidCommands.put("empty-join", ConfigCommands.join(Map.of()));
        invalidCommands.put("no-servers", ConfigCommands.join(Map.of(3L, List.of())));
        invalidCommands.put(
                "same-address-twice", ConfigCommands.join(Map.of(3L, List.of(new Address("x:1"), new Address("x:1")))));
        invalidCommands.put("empty-address", join(group(3, "x:1", "")));
        invalidCommands.put("blank-address", join(group(3, "x:1", " ")));
        invalidCommands.put("unicode-space", join(group(3, "\u2003")));
        invalidCommands.put("long-address", join(group(3, "x".repeat(Config.MAX_ADDRESS_LENGTH + 1))));
        invalidCommands.put("join-twice", join(group(3, "x:1"), group(3, "y:1")));
        invalidCommands.put("shared-address", join(group(3, "x:1"), group(4, "y:1", "x:1")));
        invalidCommands.put(
                "used-address", join(group(3, "x:1", groups(1).get(1L).get(1).text())));
        invalidCommands.put("partly-invalid-join", join(group(3, "x:1"), group(0, "y:1")));
        return invalidCommands;
    }

    /** By the name of their flaw, for a configuration with ten buckets and the groups 1 and 2. */
    static Map<String, ConfigCommand> invalidLeavesAndMoves() {
        Map<String, ConfigCommand> invalidCommands = new LinkedHashMap<>();
        invalidCommands.put("leave-twice", ConfigCommands.leave(List.of(1L, 1L)));
        invalidCommands.put("leave-gid-0", ConfigCommands.leave(List.of(0L)));
        invalidCommands.put("leave-unknown-group", ConfigCommands.leave(List.of(3L)));
        invalidCommands.put("partly-invalid-leave", ConfigCommands.leave(List.of(1L, 3L)));
        invalidCommands.put("empty-leave", ConfigCommands.leave(List.of()));
        invalidCommands.put("move-to-unknown-group", ConfigCommands.move(0, 3));
        invalidCommands.put("move-to-gid-0", ConfigCommands.move(0, 0));
        invalidCommands.put("bucket-too-high", ConfigCommands.move(10, 1));
        invalidCommands.put("negative-bucket", ConfigCommands.move(-1, 1));
        return invalidCommands;
    }

    static Group group(long gid, String... addresses) {
        return Group.newBuilder()
                .setGid(gid)
                .addAllAddresses(List.of(addresses))
                .build();
    }
}
