// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.membership.Network.Answer;
import io.multiraft.host.membership.Network.NoReply;
import io.multiraft.host.membership.Network.Replied;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the network and the clock. */
class ConfigServerCheckTest implements Network {
    private final Map<Greeting, Consumer<Answer>> greetings = new LinkedHashMap<>();
    private final List<Duration> pauses = new ArrayList<>();
    private final List<Member> configServers = new ArrayList<>();
    private final ConfigLink link = new ConfigLink(1, List.of(new Address("config:1")));
    private Duration now = Duration.ZERO;
    private Runnable nextRound;

    @Override
    public void greet(Greeting greeting, Consumer<Answer> onAnswer) {
        greetings.put(greeting, onAnswer);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        pauses.add(delay);
        nextRound = task;
    }

    @Override
    public Duration now() {
        return now;
    }

    @ParameterizedTest
    @CsvSource({"1, 200", "1000, 4000", "12000, 10000"})
    void slowConfigServersAreGreetedLessOften(long answerMillis, long pauseMillis) {
        start();
        now = Duration.ofMillis(answerMillis);
        finishRound(0, NoReply.UNREACHABLE);
        assertThat(pauses).containsExactly(Duration.ofMillis(pauseMillis));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aGroupWaitsUntilAllConfigServersThatItCanReachHaveStoredIt(int reachable) {
        start();
        finishRound(reachable, NoReply.UNREACHABLE);
        link.recordResult(/* containsGroup= */ true);
        finishRound(reachable, NoReply.UNREACHABLE); // its greetings were sent before the join
        assertThat(link.awaitsRegistration()).isTrue();

        finishRound(reachable, NoReply.UNREACHABLE);
        assertThat(link.awaitsRegistration()).isFalse();
        assertThat(configServers.subList(0, reachable))
                .allMatch(server -> server.identity().containsOtherGroups("shard 1"));
    }

    @Test
    void configServersThatAReplyHasNamedAreGreetedWithoutABackoff() {
        link.recordResult(/* containsGroup= */ true);
        start();
        now = Duration.ofSeconds(3);
        finishRound(3, NoReply.UNREACHABLE);
        assertThat(link.awaitsRegistration()).isTrue();
        assertThat(pauses).containsExactly(Member.ROUND_INTERVAL);
    }

    @ParameterizedTest
    @EnumSource
    void aGroupWaitsWhileNoConfigServerReplies(NoReply answer) {
        start();
        finishRound(0, answer);
        assertThat(link.awaitsRegistration()).isTrue();
    }

    private void start() {
        List<String> addresses = List.of("config:1", "config:2", "config:3");
        addresses.forEach(address -> configServers.add(member("config", address, addresses)));
        new ConfigServerCheck(
                        member("shard 1", "shard:1", List.of("shard:1")),
                        link,
                        this,
                        new Problems(warning -> {}, warning -> {}))
                .start();
    }

    private Member member(String group, String address, List<String> members) {
        Identity.Builder identity = Identity.newBuilder()
                .setGroup(group)
                .setCluster(group)
                .setAddress(address)
                .setDirectory(address)
                .addAllMembers(members);
        members.forEach(peer ->
                identity.putPeers(peer, KnownDirectory.newBuilder().setId(peer).build()));
        return new Member(
                identity.removePeers(address).build(),
                /* firstStart= */ true,
                FormerGroups.NONE,
                this,
                stored -> {},
                new Problems(warning -> {}, warning -> {}));
    }

    /** Lets the first {@code reachable} config servers reply, and begins the next round. */
    private void finishRound(int reachable, NoReply otherwise) {
        greetings.forEach((greeting, onAnswer) -> onAnswer.accept(configServers.stream()
                .limit(reachable)
                .filter(server -> server.identity().getAddress().equals(greeting.getTo()))
                .<Answer>map(server -> new Replied(server.handleGreeting(greeting)))
                .findFirst()
                .orElse(otherwise)));
        greetings.clear();
        nextRound.run();
    }
}
