// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test plays the network and the clock. */
class ConfigServerCheckTest implements Network {
    private final List<Consumer<Answer>> greetings = new ArrayList<>();
    private final List<Duration> pauses = new ArrayList<>();
    private Duration now = Duration.ZERO;

    @Override
    public void greet(Greeting greeting, Consumer<Answer> onAnswer) {
        greetings.add(onAnswer);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        pauses.add(delay);
    }

    @Override
    public Duration now() {
        return now;
    }

    @ParameterizedTest
    @CsvSource({"1, 200", "1000, 4000", "12000, 10000"})
    void slowConfigServersAreGreetedLessOften(long answerMillis, long pauseMillis) {
        Problems problems = new Problems(warning -> {});
        Member member = new Member(Identity.getDefaultInstance(), /* firstStart= */ true, this, stored -> {}, problems);
        new ConfigServerCheck(member, new ConfigLink(1, List.of(new Address("config:1"))), this, problems).start();
        now = Duration.ofMillis(answerMillis);
        greetings.get(0).accept(NoReply.UNREACHABLE);
        assertThat(pauses).containsExactly(Duration.ofMillis(pauseMillis));
    }
}
