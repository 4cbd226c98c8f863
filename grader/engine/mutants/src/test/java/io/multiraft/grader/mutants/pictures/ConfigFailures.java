// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.lab3.harness.ConfigHarness;
import io.multiraft.grader.sim.ScriptedPeer;
import io.multiraft.node.Address;
import io.multiraft.service.ServiceOptions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The scripts for lab 3, with three config servers of which n1 leads. Each returns whether its failure has occurred. */
final class ConfigFailures {
    static final int BUCKETS = 10;
    static final List<Address> SERVERS = DrawnRun.addresses("n1", "n2", "n3");

    private final DrawnRun run;

    ConfigFailures(DrawnRun run) {
        this.run = run;
        SERVERS.forEach(server ->
                run.boot(server, ConfigHarness.serverFactory(run.code, SERVERS, ServiceOptions.DEFAULT, BUCKETS)));
        run.timeOut("n1");
    }

    boolean needlessMoves() {
        run.phase("Two groups share ten buckets.", "两个分组分担十个桶。");
        execute("c1", join(1));
        execute("c1", join(2));
        List<Long> before = latest().buckets();
        showBuckets(before, "g1", "g2");
        run.phase("Group 3 joins, and the buckets are dealt out in turn.", "分组 3 加入，所有桶被轮流重新分配。");
        execute("c1", join(3));
        List<Long> after = latest().buckets();
        int[] moved = IntStream.range(0, BUCKETS)
                .filter(bucket -> !before.get(bucket).equals(after.get(bucket)))
                .toArray();
        for (int bucket : moved) {
            run.diagram.add(new SequenceDiagram.Arrow(
                    "g" + before.get(bucket),
                    "g" + after.get(bucket),
                    new Words("bucket %d", "桶 %d").with(bucket),
                    false));
        }
        run.phase("That is " + moved.length + " moves, where 3 are enough.", "迁移了 " + moved.length + " 个桶，其实 3 个就够了。");
        showBuckets(after, "g1", "g2", "g3");
        return moved.length > 3;
    }

    boolean lostJoin() {
        run.phase(
                "Two Joins arrive together. For both, the leader computes the successor of version 0.",
                "两条 Join 同时到达。Leader 两次都从版本 0 算出下一个版本。");
        send("c1", join(1));
        execute("c2", join(2));
        run.phase("Group 1 is missing from the latest configuration.", "最新的配置中没有分组 1。");
        return !latest().groups().containsKey(1L);
    }

    boolean lostHistory() {
        run.phase("Two versions are created while group 1 is down.", "分组 1 宕机期间产生了两个版本。");
        execute("c1", join(1));
        execute("c1", join(2));
        run.phase("The config server restarts. It has stored only the latest version.", "配置服务器重启。它只存储了最新的版本。");
        run.crash("n1");
        run.showStates(server -> List.of(new Words("crashed", "已崩溃")), "n1");
        run.restart("n1");
        run.timeOut("n1");
        run.phase("Group 1 cannot learn what it has missed.", "分组 1 无从得知自己错过了什么。");
        return !execute("g1", ConfigCommands.query(1)).hasConfig();
    }

    /** A Join of a group whose only server is {@code g<gid>}. */
    static ConfigCommand join(long gid) {
        return ConfigCommands.join(Map.of(gid, DrawnRun.addresses("g" + gid)));
    }

    ConfigReply execute(String client, ConfigCommand command) {
        return run.await(send(client, command), ConfigReply.parser()).orElseThrow();
    }

    private Config latest() {
        return ConfigEncoding.decode(
                execute("c1", ConfigCommands.query(ConfigCommands.LATEST)).getConfig());
    }

    private ScriptedPeer.Call send(String client, ConfigCommand command) {
        ConfigRequest request = ConfigRequest.newBuilder()
                .setClientId(client.hashCode())
                .setSequence(run.nextSequence())
                .setCommand(command)
                .build();
        return run.send(client, "n1", ConfigServiceGrpc.getDoCommandMethod(), request);
    }

    private void showBuckets(List<Long> owners, String... groups) {
        run.showStates(
                group -> List.of(new Words("buckets %s", "桶 %s")
                        .with(IntStream.range(0, BUCKETS)
                                .filter(bucket -> group.equals("g" + owners.get(bucket)))
                                .mapToObj(String::valueOf)
                                .collect(Collectors.joining(" ")))),
                groups);
    }
}
