// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.MemberChange;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The scripts for lab 1. Each returns whether its failure has occurred. */
final class RaftFailures {
    private static final String[] SERVERS = {"n1", "n2", "n3"};

    private final DrawnRun run;
    private final Map<String, Raft> rafts = new HashMap<>();

    /** The commands that each server has applied, by index. */
    private final Table<String, Long, String> applied = TreeBasedTable.create();

    RaftFailures(DrawnRun run) {
        this.run = run;
    }

    boolean twoLeaders() {
        boot(RaftOptions.DEFAULT, 0);
        electN1WithoutN3();
        run.phase("n3 times out, too, and n2 votes again.", "n3 也超时了，n2 又投了一票。", "RequestVote");
        return electN3InTheSameTerm();
    }

    boolean forgottenVote() {
        boot(RaftOptions.DEFAULT, 0);
        electN1WithoutN3();
        run.phase("n2 crashes, and restarts without its vote.", "n2 崩溃，重启后忘了自己投过票。");
        run.crash("n2");
        run.showStates(server -> List.of(roleOf(server)), "n2");
        run.restart("n2");
        run.phase("n3 times out. n2 believes that it has not voted yet.", "n3 超时。n2 以为自己还没投票。", "RequestVote");
        return electN3InTheSameTerm();
    }

    private void electN1WithoutN3() {
        run.phase(
                "n1 and n3 cannot reach each other. n1 times out, and wins with the vote of n2.",
                "n1 和 n3 互相联系不上。n1 超时，靠 n2 的一票当选。",
                "RequestVote");
        run.cut("n1", "n3");
        run.timeOut("n1");
    }

    private boolean electN3InTheSameTerm() {
        run.timeOut("n3");
        run.phase("One term has two leaders.", "一个任期有了两个 Leader。");
        show(server -> List.of(roleOf(server)));
        return leads("n1") && leads("n3");
    }

    boolean figure8() {
        boot(RaftOptions.DEFAULT, 0);
        run.phase("n1 is cut off, and appends the command “a”.", "n1 被隔离，追加了命令 a。");
        run.timeOut("n1");
        isolate("n1");
        propose("n1", "a");
        show(server -> List.of(roleOf(server), logOf(server)));
        run.phase("n3 is elected, but is cut off before it can send “b”.", "n3 当选，还没发出 b 就被隔离。");
        run.timeOut("n3");
        isolate("n3");
        propose("n3", "b");
        show(server -> List.of(roleOf(server), logOf(server)));
        run.phase(
                "n1 is elected again, and copies “a”. A majority has it, so n1 commits it.",
                "n1 再次当选并复制 a。半数以上节点有了它，n1 就提交了。");
        // n2 must not learn of the commit, or it would refuse to overwrite the entry
        run.afterNext(
                message -> message.isReply() && rafts.get("n2").status().lastIndex() > 0, () -> run.drop("n1", "n2"));
        run.timeOut("n1");
        show(server -> List.of(roleOf(server), logOf(server), appliedBy(server)));
        run.phase(
                "n1 is cut off. n3 wins, because its last entry has a newer term, and overwrites “a”.",
                "n1 被隔离。n3 最后一个条目的任期更高，因而当选，并覆盖了 a。");
        isolate("n1");
        run.settle();
        run.timeOut("n3");
        show(server -> List.of(roleOf(server), logOf(server), appliedBy(server)));
        return haveDiverged("n1", "n3");
    }

    boolean followerNeverCatchesUp() {
        boot(RaftOptions.DEFAULT, 3);
        run.timeOut("n1");
        run.phase(
                "While n3 is down, the others apply four commands, and remove the first three from their logs.",
                "n3 宕机期间，其他服务器应用了四条命令，并从日志中删去前三条。");
        run.crash("n3");
        List.of("a", "b", "c", "d").forEach(command -> propose("n1", command));
        run.pass(5_000);
        show(server -> List.of(roleOf(server), logOf(server), appliedBy(server)));
        run.phase("n3 returns. It needs entries that no log has any more.", "n3 回来了。它需要的条目已不在任何日志中。", "AppendEntries");
        run.restart("n3");
        run.phase("Ten seconds later, n3 still has nothing.", "十秒之后，n3 仍然什么都没有。");
        run.pass(10_000);
        show(server -> List.of(logOf(server), appliedBy(server)));
        return rafts.get("n3").status().lastApplied() == 0;
    }

    boolean returningServerDeposesLeader() {
        boot(RaftOptions.DEFAULT.withPreVote(), 0);
        run.timeOut("n1");
        run.phase("n3 is cut off, and raises its term at each timeout.", "n3 被隔离，每次超时都增加任期。");
        isolate("n3");
        for (int timeout = 0; timeout < 3; timeout++) {
            run.timeOut("n3");
        }
        show(server -> List.of(roleOf(server)));
        run.phase("The network heals, and n1 sees the higher term.", "网络恢复，n1 看到了更高的任期。", "AppendEntries");
        run.heal();
        run.settle();
        return hasNoLeader();
    }

    boolean transferToLaggingServer() {
        boot(RaftOptions.DEFAULT.withPreVote(), 0);
        run.timeOut("n1");
        run.phase("n3 has missed an entry.", "n3 缺少一个条目。");
        isolate("n3");
        propose("n1", "a");
        show(server -> List.of(roleOf(server), logOf(server)));
        run.phase(
                "n1 tells n3 to take over. The election deposes n1, but n3 cannot win it.",
                "n1 让 n3 接任。选举使 n1 下台，n3 却赢不了。",
                "TimeoutNow",
                "RequestVote");
        run.heal();
        run.runOn("n1", () -> rafts.get("n1").transferLeadership(new Address("n3")));
        return hasNoLeader();
    }

    private boolean hasNoLeader() {
        run.phase("The group has no leader until the next timeout.", "直到下一次超时，分组都没有 Leader。");
        show(server -> List.of(roleOf(server)));
        return Stream.of(SERVERS).noneMatch(this::leads);
    }

    boolean disjointMajorities() {
        boot(RaftOptions.DEFAULT, 0);
        run.timeOut("n1");
        propose("n1", "a");
        run.phase(
                "n1 is cut off. It removes n2, and then n3 without waiting for a commit.", "n1 被隔离。它移除 n2，不等提交又移除 n3。");
        isolate("n1");
        for (Address removed : DrawnRun.addresses("n2", "n3")) {
            run.runOn("n1", () -> rafts.get("n1").changeMembers(new MemberChange(MemberChange.Kind.REMOVE, removed)));
        }
        show(server -> List.of(roleOf(server), votersOf(server)));
        run.phase("n2 and n3 are a majority of the old voters.", "n2 和 n3 占旧投票成员的半数以上。", "RequestVote");
        run.timeOut("n2");
        run.phase("Both sides commit commands of their own.", "两边各自提交命令。");
        propose("n1", "b");
        propose("n2", "c");
        show(server -> List.of(roleOf(server), appliedBy(server)));
        return haveDiverged("n1", "n2");
    }

    private void boot(RaftOptions options, long entriesPerCompaction) {
        List<Address> members = DrawnRun.addresses(SERVERS);
        for (Address server : members) {
            RaftFactory remembered = (config, machine, roles) -> {
                rafts.put(server.text(), run.code.raft().create(config, machine, roles));
                return rafts.get(server.text());
            };
            run.boot(
                    server,
                    report -> RaftHarness.nodeFactory(
                                    remembered, new RaftConfig(members, options), entriesPerCompaction)
                            .create(effect -> {
                                if (effect instanceof NodeEffect.Applied entry) {
                                    applied.put(
                                            server.text(),
                                            entry.index(),
                                            entry.command().toStringUtf8());
                                }
                            }));
        }
    }

    /** Makes {@code server} the only one that is cut off. */
    private void isolate(String server) {
        run.heal();
        run.cut(server, SERVERS);
    }

    private void propose(String server, String command) {
        run.runOn(server, () -> rafts.get(server).propose(ByteString.copyFromUtf8(command)));
    }

    private boolean leads(String server) {
        return rafts.get(server).status().role() == Role.LEADER;
    }

    private boolean haveDiverged(String one, String other) {
        return !Maps.difference(applied.row(one), applied.row(other))
                .entriesDiffering()
                .isEmpty();
    }

    private void show(Function<String, List<Words>> stateOf) {
        run.showStates(stateOf, SERVERS);
    }

    private Words roleOf(String server) {
        RaftStatus status = rafts.get(server).status();
        Words role = switch (status.role()) {
            case LEADER -> new Words("LEADER, term %d", "LEADER，任期 %d");
            case CANDIDATE -> new Words("candidate, term %d", "候选人，任期 %d");
            case FOLLOWER -> new Words("follower, term %d", "Follower，任期 %d");
        };
        return run.node(server).isUp() ? role.with(status.term()) : new Words("crashed", "已崩溃");
    }

    /** The entries that the reference has stored; the picture shows the term of the last one. */
    private Words logOf(String server) {
        List<String> commands = new ArrayList<>();
        long lastTerm = 0;
        try (Cursor stored =
                run.node(server).durableImage().scan("raft", Keys.ofText("entry/"), Keys.ofText("entry0"))) {
            while (stored.hasNext()) {
                LogEntry entry = LogEntry.parseFrom(stored.next().value());
                commands.add(entry.getCommand().toStringUtf8());
                lastTerm = entry.getTerm();
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored log of " + server + " has an unknown format", e);
        }
        return commands.isEmpty()
                ? new Words("log: –", "日志：–")
                : new Words("log: %s (term %d)", "日志：%s（任期 %d）").with(String.join(" ", commands), lastTerm);
    }

    private Words appliedBy(String server) {
        String commands = String.join(" ", applied.row(server).values());
        return new Words("applied: %s", "已应用：%s").with(commands.isEmpty() ? "–" : commands);
    }

    private Words votersOf(String server) {
        List<Address> voters = rafts.get(server).members().orElseThrow().voters();
        return new Words("voters: %s", "投票成员：%s").with(Joiner.on(' ').join(voters));
    }
}
