// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.lab2.spec.RepeatedReplyTest.FAILING;
import static io.multiraft.grader.lab2.spec.RepeatedReplyTest.SERVERS;

import io.multiraft.grader.lab2.spec.RepeatedReplyTest;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.node.Address;
import io.multiraft.shard.ShardClientFactory;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A {@link RepeatedReplyTest} with each kind of reply, for a client of lab 4. */
public final class RepeatedShardReplies {
    private static final Set<RepeatedReplyTest.Answer> ANSWERS = EnumSet.allOf(RepeatedReplyTest.Answer.class);

    private RepeatedShardReplies() {}

    /** The failing servers are a minority of the owner, so the client must reach the other servers. */
    public static List<RandomSteps<?>> ofMinority(ShardClientFactory factory, long seed) {
        return RepeatedReplyTest.of(
                TestedClient.OF_LAB_4,
                (options, hasFailed) -> factory.create(new FixedConfigClient(SERVERS), options),
                ANSWERS,
                seed);
    }

    /** The only group replies slowly, so the client must wait. */
    public static List<RandomSteps<?>> ofSlowGroup(ShardClientFactory factory, long seed) {
        return List.of(RepeatedReplyTest.ofSlowServers(
                TestedClient.OF_LAB_4,
                (servers, options) -> factory.create(new FixedConfigClient(servers), options),
                seed));
    }

    /** The failing servers are a group that has left, so the client must reach a newer configuration. */
    public static List<RandomSteps<?>> ofFormerOwner(ShardClientFactory factory, long seed) {
        List<List<Address>> owners = List.of(FAILING, SERVERS.subList(FAILING.size(), SERVERS.size()));
        return RepeatedReplyTest.of(
                TestedClient.OF_LAB_4,
                (options, hasFailed) -> factory.create(
                        new FixedConfigClient(
                                FixedConfigClient.historyOf(owners), () -> hasFailed.getAsBoolean() ? 2 : 1),
                        options),
                ANSWERS,
                seed);
    }
}
