// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.multiraft.config.ConfigCommands;
import io.multiraft.host.rpc.Frame;
import io.multiraft.host.rpc.HostServiceGrpc;
import io.multiraft.host.rpc.Item;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers: group 2 has gained bucket 3 and is stopped. The test speaks in its name. */
@Tag("ci")
class LostCopyTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final long VERSION = 3;

    private final GrpcCalls calls = new GrpcCalls();

    @TempDir
    Path data;

    private ReferenceGroup config;
    private ReferenceGroup one;
    private ReferenceGroup two;
    private BlockingConfigClient admin;
    private RawClient toOne;
    private Metadata ofTwo;

    @BeforeEach
    void start() throws Exception {
        config = new ReferenceGroup(data, 1, ReferenceGroup::config);
        one = config.newShardGroup(1, 1);
        two = config.newShardGroup(2, 1);
        ReferenceGroup.start(List.of(config, one, two));
        admin = BlockingConfigClient.open(Destination.sharded(config.addresses), LONG);
        toOne = new RawClient(one.addresses.get(0));
        admin.execute(ConfigCommands.join(Map.of(1L, one.addresses)));
        admin.execute(ConfigCommands.joinWithoutRebalance(Map.of(2L, two.addresses)));
        requireSettled();
        ofTwo = RawClient.headersOfGroup2(two.addresses.get(0), one.addresses.get(0), directoryOfTwo(), "c");
        two.close();
        admin.execute(ConfigCommands.move(3, 2));
        ReferenceGroup.await(
                () -> ShardedStatusQuery.queryGroup(1, one.addresses).configVersion(),
                version -> version != null && version == VERSION);
    }

    private String directoryOfTwo() {
        return new GroupClient(two.addresses, calls)
                .survey()
                .group()
                .orElseThrow()
                .getDirectories(0);
    }

    @AfterEach
    void stop() {
        toOne.close();
        admin.close();
        calls.close();
        List.of(config, one, two).forEach(ReferenceGroup::close);
    }

    @Test
    void aForgottenDirectoryLosesItsOpenStreamAndGetsNoOther() throws Exception {
        BlockingClientCall<Frame, Frame> stream = openStream();
        assertThat(delete(stream, 9).getItemsCount()).isOne();

        new LostGroup(2, config.addresses, calls).forget(admin::query, /* acceptsLoss= */ true, warning -> {});

        assertThatExceptionOfType(StatusException.class)
                .isThrownBy(() -> delete(stream, 3))
                .withMessageContaining("must be opened again");
        assertThatExceptionOfType(StatusException.class)
                .isThrownBy(() -> openStream().read(1, TimeUnit.MINUTES))
                .withMessageContaining("FAILED_PRECONDITION");
        Files.move(data.resolve(new NodeIdentity("shard", "2-1").toString()), data.resolve("aside"));
        ReferenceGroup.start(List.of(two));
        requireSettled();
    }

    /** Group 1 waits for a group that has left, and waits itself. */
    @Test
    void aBucketWhoseFrozenCopyIsGoneIsAProblem() throws Exception {
        admin.execute(ConfigCommands.leave(List.of(2L)));
        assertThat(awaitProblems("waits for"))
                .singleElement(STRING)
                .contains("group 1 waits for bucket 3 from group 2");

        delete(openStream(), 3);
        ReferenceGroup.start(List.of(two));

        assertThat(awaitProblems("cannot get"))
                .singleElement(STRING)
                .contains("group 2 cannot get bucket 3, because group 1 has no frozen copy for version 3", "backup");
        assertThat(new ShardedStatusQuery(config.addresses, calls).poll().isHealthy())
                .isFalse();
    }

    private List<String> awaitProblems(String words) {
        return ReferenceGroup.await(
                () -> new ShardedStatusQuery(config.addresses, calls).poll().problems(),
                problems -> problems.toString().contains(words));
    }

    private void requireSettled() {
        assertThat(ShardedStatusQuery.awaitSettled(config.addresses, LONG).isSettled())
                .isTrue();
    }

    private BlockingClientCall<Frame, Frame> openStream() {
        return HostServiceGrpc.newBlockingV2Stub(toOne.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(ofTwo))
                .exchange();
    }

    private static Frame delete(BlockingClientCall<Frame, Frame> stream, int bucket) throws Exception {
        DeleteRequest request = DeleteRequest.newBuilder()
                .setGid(2)
                .setBucket(bucket)
                .setVersion(VERSION)
                .build();
        stream.write(Frame.newBuilder()
                .addItems(Item.newBuilder()
                        .setMethod(ShardKvServiceGrpc.getDeleteMethod().getFullMethodName())
                        .setPayload(request.toByteString()))
                .build());
        return stream.read(1, TimeUnit.MINUTES);
    }
}
