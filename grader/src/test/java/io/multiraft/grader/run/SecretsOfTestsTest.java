// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static io.multiraft.grader.run.RunFixture.request;
import static io.multiraft.grader.run.RunFixture.test;
import static io.multiraft.grader.run.RunFixture.withRebalancer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.multiraft.grader.campaign.ScheduledRun;
import io.multiraft.grader.lab1.campaign.RaftProfile;
import io.multiraft.grader.lab1.campaign.RaftRun;
import io.multiraft.grader.lab1.campaign.RaftSchedules;
import io.multiraft.grader.lab2.campaign.KvProfile;
import io.multiraft.grader.lab2.campaign.KvRun;
import io.multiraft.grader.lab2.campaign.KvSchedules;
import io.multiraft.grader.lab3.campaign.ConfigRun;
import io.multiraft.grader.lab3.campaign.ConfigSchedules;
import io.multiraft.grader.lab4.campaign.ShardProfile;
import io.multiraft.grader.lab4.campaign.ShardRun;
import io.multiraft.grader.lab4.campaign.ShardSchedules;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.tests.RaftTrial;
import io.multiraft.grader.tests.hidden.HiddenExample;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Students see the messages of their failed tests. So their code must not be able to leak seeds or details of hidden
 * tests through these messages.
 */
class SecretsOfTestsTest {
    static final TestMethod HIDDEN_TEST =
            new TestMethod(HiddenExample.class.getName(), "nineServersElectALeader", RaftTrial.class.getName(), "");

    @Test
    void theSeedIsNotAddedToAnExceptionOfTheCode() {
        RuntimeException kept = new IllegalStateException("kept");
        Implementations submission = withRebalancer(() -> {
            throw kept;
        });
        RunRequest request =
                request(test("manyBucketsAreBalancedOverManyGroups").method(), new CompiledLayers(Map.of()));

        assertThat(new TestRunner(submission).execute(request).message()).contains("kept");
        assertThat(kept).hasNoSuppressedExceptions();
    }

    @Test
    void noMessageOfARandomRunContainsItsSeed() {
        long seed = SimRandom.FIRST_SECRET_SEED + 123_456_789;
        ByteString field = KvRequest.newBuilder().setClientId(seed).build().toByteString();
        String encodedSeed = field.substring(1).toString(StandardCharsets.ISO_8859_1);
        Implementations reference = new Implementations(RunFixture.reference(List.of(Layer.values())));
        for (ScheduledRun run : List.of(
                new RaftRun(new RaftSchedules(RaftProfile.COMPACTION).scheduleFor(seed), reference.raft()),
                new KvRun(new KvSchedules(KvProfile.READS).scheduleFor(seed), reference),
                new ConfigRun(new ConfigSchedules(true).scheduleFor(seed), reference),
                new ShardRun(new ShardSchedules(ShardProfile.GARBAGE_COLLECTION).scheduleFor(seed), reference))) {
            run.simulation().addObserver(new Observer() {
                @Override
                public void onDeliver(Message message) {
                    assertThat(message.payload().toString(StandardCharsets.ISO_8859_1))
                            .doesNotContain(encodedSeed);
                }
            });
            run.execute();
        }
    }

    @Test
    @SuppressWarnings({"rawtypes", "unchecked"})
    void codeCannotLearnTheClassOfAnObjectBySendingIt() {
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
        MethodDescriptor rpc = RaftServiceGrpc.getRequestVoteMethod();
        List<Throwable> errors = new ArrayList<>();
        simulation.addNode(
                new Address("n1"),
                report -> (context, services) -> errors.add(catchThrowable(
                        () -> context.call(context.self(), rpc, HIDDEN_TEST, CallOptions.DEFAULT, reply -> {}))));
        simulation.runUntil(1_000_000);

        assertThat(errors).hasSize(1);
        assertThat(errors.get(0)).hasMessage("the message to send must have the type RequestVoteRequest");
    }
}
