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
    private final RepeatedReplyTest.Inputs ofLab2 =
            RepeatedReplyTest.Inputs.of(TestedClient.OF_LAB_2, PairTable.REFERENCE.kvClient(), 1);
    private final ShardClientInputs ofLab4 = new ShardClientInputs(PairTable.REFERENCE.shardClient(), 1);

    @Test
    void theClientOfLab2ReachesTheOtherServers() {
        assertAllPass(ofLab2.failingServers());
    }

    @Test
    void theClientOfLab4ReachesTheOtherServers() {
        assertAllPass(ofLab4.withOneGroup().failingServers());
    }

    @Test
    void theClientOfLab4ReachesANewerConfiguration() {
        assertAllPass(ofLab4.withFormerOwner().failingServers());
    }

    @Test
    void bothClientsWaitForASlowReply() {
        assertAllPass(ofLab2.slowServers());
        assertAllPass(ofLab4.withOneGroup().slowServers());
    }

    private static void assertAllPass(List<RandomSteps<?>> inputs) {
        assertThat(inputs)
                .isNotEmpty()
                .map(input -> input.fails(simulation -> {}))
                .containsOnly(false);
    }
}
