// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.rpc.StatusRequest;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.MemberList;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupRouterTest {
    private static final Duration MOMENT = Duration.ofMillis(250);

    private final ScriptedContext context = new ScriptedContext();
    private GroupRouter router = new GroupRouter(context, List.of(), group -> {});

    /** Each letter is the address of a server. */
    private static KnownGroup group(String directory, long index, String voters, String former) {
        return KnownGroup.newBuilder()
                .addDirectories(directory)
                .setMembers(MemberList.newBuilder().setIndex(index).addAllVoters(letters(voters)))
                .addAllAddresses(letters(voters + former))
                .build();
    }

    private static List<String> letters(String text) {
        return text.chars().mapToObj(Character::toString).toList();
    }

    private static GroupView.Builder view(KnownGroup group, long term, String leader) {
        return GroupView.newBuilder().setGroup(group).setTerm(term).setLeader(leader);
    }

    private void reply(String servers, GroupView.Builder view) {
        letters(servers)
                .forEach(server -> context.views.put(
                        server, view.clone().setAddress(server).build()));
    }

    private String receiverOfCallTo(String address) {
        router.call(
                new Address(address),
                StatusServiceGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                CallOptions.DEFAULT,
                reply -> {});
        context.run(MOMENT);
        return context.called.getLast();
    }

    @Test
    void callsToAGroupThatHasNeverChangedGoWhereTheNodeSendsThem() {
        reply("abc", view(group("x", 0, "abc", ""), 1, "c"));
        assertThat(List.of(receiverOfCallTo("a"), receiverOfCallTo("a"), receiverOfCallTo("b")))
                .containsExactly("a", "a", "b");
    }

    @Test
    void callsToAChangedGroupFollowItsLeader() {
        KnownGroup changed = group("x", 7, "bcd", "a");
        reply("bcd", view(changed, 2, "d"));
        receiverOfCallTo("b");
        assertThat(List.of(receiverOfCallTo("a"), receiverOfCallTo("b"))).containsOnly("d");

        reply("bc", view(changed, 3, "c")); // d still takes itself for the leader
        context.run(MOMENT);
        assertThat(receiverOfCallTo("a")).isEqualTo("c");
    }

    @Test
    void callsOfRaftAreNeverRedirected() {
        router.learn(group("x", 7, "bcd", "a"));
        router.call(
                new Address("a"),
                RaftServiceGrpc.getAppendEntriesMethod(),
                AppendEntriesRequest.getDefaultInstance(),
                CallOptions.DEFAULT,
                reply -> {});
        assertThat(context.called).containsExactly("a");
        assertThat(context.asked).isEmpty();
    }

    @Test
    void theConfigServersTellWhereAGroupWithoutItsFirstServersRuns() {
        KnownGroup moved = group("x", 9, "def", "abc");
        reply("s", view(group("config", 0, "s", ""), 1, "s").putOtherGroups("shard 1", moved));
        reply("def", view(moved, 4, "f").setOwnsBuckets(true));
        receiverOfCallTo("s");
        assertThat(List.of(receiverOfCallTo("a"), receiverOfCallTo("b"))).containsExactly("d", "f");

        context.run(Duration.ofMinutes(1));
        context.asked.clear();
        context.run(Duration.ofMinutes(1));
        assertThat(context.asked).as("servers that an idle client asks").containsOnly("s");
    }

    @Test
    void aServerAsksItsConfigServersEvenIfItsNodeOnlyCallsAnotherGroup() {
        router = new GroupRouter(context, List.of(new Address("s")), group -> {});
        reply("s", view(group("config", 0, "s", ""), 1, "s").putOtherGroups("shard 1", group("x", 9, "b", "a")));
        assertThat(List.of(receiverOfCallTo("a"), receiverOfCallTo("a"))).containsExactly("a", "b");
    }

    @Test
    void anIdleClientFollowsAGroupWithoutConfigServers() {
        reply("a", view(group("x", 0, "a", ""), 1, "a"));
        receiverOfCallTo("a");
        context.run(Duration.ofMinutes(1));
        reply("ab", view(group("x", 5, "b", "a"), 2, "b"));
        context.run(Duration.ofSeconds(6));
        context.views.remove("a");
        assertThat(receiverOfCallTo("a")).isEqualTo("b");
    }

    @Test
    void anotherNameOfAServerLeadsToItsGroup() {
        reply("nb", view(group("x", 7, "b", "a"), 2, "b"));
        assertThat(List.of(receiverOfCallTo("n"), receiverOfCallTo("n"))).containsExactly("n", "b");
    }

    @Test
    void anotherClusterAtAFormerAddressDoesNotHideTheGroup() {
        reply("a", view(group("foreign", 3, "a", ""), 1, "a"));
        receiverOfCallTo("a");
        router.learn(group("x", 9, "b", "a"));
        assertThat(receiverOfCallTo("a")).isEqualTo("b");
    }

    @Test
    void olderMembersAreIgnored() {
        router.learn(group("x", 9, "c", "ab"));
        router.learn(group("x", 5, "b", "a"));
        assertThat(receiverOfCallTo("a")).isEqualTo("c");
    }

    @Test
    void anAddressBelongsToTheGroupThatHasItNow() {
        router.learn(group("y", 3, "a", "z"));
        router.learn(group("x", 9, "b", "a"));
        assertThat(receiverOfCallTo("a")).isEqualTo("a");
    }

    @Test
    void callsFollowARestoreToEarlierMembersAndToAnEarlierTerm() {
        reply("d", view(group("x", 9, "d", "abc"), 7, "d"));
        receiverOfCallTo("d");
        for (GroupView.Builder restored : List.of(
                view(group("x", 5, "bc", "a"), 4, "c"),
                view(group("x", 5, "bc", "a"), 3, "b"),
                view(group("x", 0, "a", ""), 1, "a"))) {
            context.views.clear();
            reply(restored.getLeader(), restored);
            context.run(Duration.ofSeconds(15));
            assertThat(receiverOfCallTo("d")).isEqualTo(restored.getLeader());
        }
    }

    @Test
    void aDeposedLeaderMisleadsOnlyWhileThePresentOneIsSilent() {
        KnownGroup present = group("x", 9, "b", "a");
        router.learn(present);
        reply("a", view(group("x", 0, "a", ""), 1, "a"));
        receiverOfCallTo("a");
        context.run(Duration.ofSeconds(15));
        reply("b", view(present, 2, "b"));
        context.run(Duration.ofSeconds(15));
        assertThat(Stream.generate(() -> receiverOfCallTo("a")).limit(30)).containsOnly("b");
    }
}
