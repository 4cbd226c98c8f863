// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static io.multiraft.grader.check.Violation.require;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab4.spec.BucketData.BucketCommand;
import io.multiraft.grader.lab4.spec.GroupUnderTest.Server;
import io.multiraft.grader.sim.NodeFailure;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Shows when a group checks the owner of its only bucket. A leader accepts a Put and a Get while its group serves the
 * bucket, but they are executed after the configuration that takes the bucket away.
 *
 * <p>In step 4A, a group adopts only one configuration. So the commands are accepted in a separate run, in which the
 * second version does not exist.
 *
 * @param storesKey false for a group that has no keys yet, and reaches their gap if it executes a command
 */
record LateCommands(boolean storesKey) implements ShardStep.Script {
    private static final int BUCKET = 0;

    /**
     * What a leader has passed to its replicated service.
     *
     * @param get empty if the leader has not passed the Get as a read
     */
    private record Accepted(BucketCommand command, ClientRequest put, Optional<ClientRequest> get) {}

    @Override
    public void executeIn(ShardModelTest test) {
        Accepted accepted = acceptInSeparateRun(test);
        String key = accepted.command().key();
        Server leader = test.group.leader();
        test.routing.giveOneBucket();
        test.record(Text.of("shard.story.commands-arrive", key, leader));
        test.administrator.move(BUCKET, test.neighbours.first().gid());
        test.group.loseBucketWith(test.administrator.latest().version());
        test.handovers.adopt();

        test.judge.commands().learnAcceptedEarlier(accepted.command());
        long index = test.group.log().append(accepted.put().command(), Optional.of(accepted.put()));
        test.record(Text.of("shard.story.put-committed", key, index));
        require(
                avoidsKeys(() -> test.await(
                        ShardHandoverChecks.REPLY_TIMEOUT,
                        () -> leader.replica().appliedIndex() >= index)),
                Property.SINGLE_OWNER,
                () -> Text.of("shard-spec.executed-after-loss", key, leader, index));
        accepted.get().ifPresent(get -> {
            test.record(Text.of("shard.story.get-executed", key, leader));
            List<ByteString> reply = new ArrayList<>();
            require(
                    avoidsKeys(() -> reply.add(leader.replica().executeRead(get)))
                            && ShardCommandJudge.errorIn(reply.get(0), /* isServed= */ false) == ErrorCode.WRONG_GROUP,
                    Property.SINGLE_OWNER,
                    () -> Text.of("shard-spec.read-after-loss", key, leader));
        });
    }

    private boolean avoidsKeys(Runnable command) {
        if (storesKey) {
            command.run();
            return true;
        }
        return ModelBasedTest.runUpToGap(command);
    }

    /**
     * Calls {@link #accept} in a separate run. A report shows only the run of {@code test}, so a failure is repeated
     * there.
     */
    private Accepted acceptInSeparateRun(ShardModelTest test) {
        try {
            return accept(test.bootTwin());
        } catch (Violation | NodeFailure e) {
            accept(test);
            throw e;
        }
    }

    private Accepted accept(ShardModelTest test) {
        GroupUnderTest group = test.group;
        Server leader = group.leader();
        test.routing.giveOneBucket();
        test.handovers.adopt();
        test.faults.toggleCommits();
        BucketCommand command = test.clients.sendCommand(ShardCases.command(Operation.PUT, BUCKET));
        test.await(
                ShardHandoverChecks.REPLY_TIMEOUT,
                () -> findClientCommand(group.log()).isPresent());
        ClientRequest put = findClientCommand(group.log())
                .orElseThrow(() -> new Violation(
                        Property.LIVENESS, Text.of("shard-spec.put-not-submitted", command.key(), leader)));
        if (!storesKey) {
            group.changeLeader(leader, 0, true); // a new leader executes no read until it can commit
        }
        test.clients.sendInBackground(Operation.GET, BUCKET);
        test.await(
                ShardHandoverChecks.REPLY_TIMEOUT,
                () -> leader.replica().lastRead().isPresent());
        if (storesKey) {
            test.faults.toggleCommits(); // the judge objects to a group that rejects all commands
        }
        return new Accepted(command, put, leader.replica().lastRead());
    }

    private static Optional<ClientRequest> findClientCommand(ScriptedLog log) {
        return LongStream.rangeClosed(1, log.lastIndex())
                .mapToObj(index -> log.entry(index).client())
                .flatMap(Optional::stream)
                .findFirst();
    }
}
