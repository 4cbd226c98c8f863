// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab4;

import io.multiraft.grader.lab2.spec.ClientStage;
import io.multiraft.grader.lab2.spec.ClientStep;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.tests.Graded;
import io.multiraft.grader.tests.ShardTrial;
import io.multiraft.kv.rpc.ErrorCode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Order;

/** The checks of the tasks in which the client is built. They have no points, and each is one short case. */
final class Lab4ClientCheckTests {
    private static final ClientStep EXECUTE = new ClientStep.Execute(/* followUps= */ 0);
    private static final ClientStep PAUSE = new ClientStep.Wait(10);
    private static final ClientStep ATTEMPT = new ClientStep.AwaitAttempts(1);
    private static final ClientStep OK = reply(ErrorCode.OK, Pick.FIRST);

    /** A reply to the latest request. With NOT_LEADER, it names {@code leader}. */
    private static ClientStep reply(ErrorCode error, Pick leader) {
        return new ClientStep.Reply(
                Optional.empty(), error, ClientStep.Hint.MEMBER, leader, /* redirectsBack= */ false);
    }

    @Order(1)
    @Graded(step = "4A", points = 0, rules = "4A.config-client 4A.12")
    void aRoutingClientQueriesTheConfiguration(ShardTrial trial) {
        trial.checkClient(ClientStage.ROUTING_QUEUE, EXECUTE, new ClientStep.Wait(2_500));
    }

    @Order(2)
    @Graded(step = "4A", points = 0, rules = "4A.10 4A.12")
    void aRoutingClientSendsItsCommandToTheOwner(ShardTrial trial) {
        trial.checkClient(ClientStage.ROUTING_REQUESTS, EXECUTE, PAUSE, ATTEMPT);
    }

    @Order(4)
    @Graded(step = "4A", points = 0, rules = "4A.shard-client")
    void aRoutingClientReturnsTheResultOfEachCommand(ShardTrial trial) {
        ClientStep noSuchKey = reply(ErrorCode.NO_SUCH_KEY, Pick.FIRST);
        trial.checkClient(
                ClientStage.ROUTING_ERRORS,
                EXECUTE,
                EXECUTE,
                PAUSE,
                ATTEMPT,
                OK,
                ATTEMPT,
                OK,
                EXECUTE,
                ATTEMPT,
                noSuchKey);
    }

    @Order(6)
    @Graded(step = "4A", points = 0, rules = "4A.14 4A.shard-client")
    void aRoutingClientFollowsAHintToTheLeader(ShardTrial trial) {
        for (int leader = 0; leader < 3; leader++) {
            ClientStep hint = reply(ErrorCode.NOT_LEADER, new Pick(leader));
            trial.checkClient(ClientStage.COMPLETE, EXECUTE, PAUSE, ATTEMPT, hint, new ClientStep.Wait(25));
        }
    }

    @Order(5)
    @Graded(step = "4A", points = 0, rules = "4A.12 4A.shard-client")
    void aRoutingClientFindsTheNewOwnerOfABucket(ShardTrial trial) {
        ClientStep move = new ClientStep.MoveBucket(Pick.FIRST, new Pick(1));
        ClientStep untilResult = new ClientStep.Traffic(List.of(OK)); // the previous owner replies WRONG_GROUP instead
        trial.checkClient(ClientStage.ROUTING_ERRORS, EXECUTE, PAUSE, ATTEMPT, OK, move, EXECUTE, ATTEMPT, untilResult);
    }

    @Order(3)
    @Graded(step = "4A", points = 0, rules = "4A.15 4A.shard-client")
    void aRoutingClientWithoutRepliesRetriesAndGivesUp(ShardTrial trial) {
        trial.checkClient(ClientStage.ROUTING_REQUESTS, EXECUTE, new ClientStep.Traffic(List.of()));
    }
}
