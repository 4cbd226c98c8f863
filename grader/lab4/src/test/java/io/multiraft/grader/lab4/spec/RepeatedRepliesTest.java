// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.lab2.spec.RepeatedReplyTest;
import io.multiraft.grader.lab2.spec.TestedClient;
import io.multiraft.grader.spec.RandomSteps;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No kind of reply holds a client of the reference. A grading would only make a remark, and still pass. */
class RepeatedRepliesTest {
    @Test
    void theClientOfLab2ReachesTheOtherServers() {
        assertAllPass(RepeatedReplyTest.ofOneGroup(PairTable.REFERENCE.kvClient(), 1));
    }

    @Test
    void theClientOfLab4ReachesTheOtherServers() {
        assertAllPass(ShardClientInputs.ofMinority(PairTable.REFERENCE.shardClient(), 1));
    }

    @Test
    void theClientOfLab4ReachesANewerConfiguration() {
        assertAllPass(ShardClientInputs.ofFormerOwner(PairTable.REFERENCE.shardClient(), 1));
    }

    @Test
    void bothClientsWaitForASlowReply() {
        assertAllPass(
                List.of(RepeatedReplyTest.ofSlowServers(TestedClient.OF_LAB_2, PairTable.REFERENCE.kvClient(), 1)));
        assertAllPass(ShardClientInputs.ofSlowGroup(PairTable.REFERENCE.shardClient(), 1));
    }

    private static void assertAllPass(List<RandomSteps<?>> inputs) {
        assertThat(inputs)
                .isNotEmpty()
                .map(input -> input.fails(simulation -> {}))
                .containsOnly(false);
    }
}
