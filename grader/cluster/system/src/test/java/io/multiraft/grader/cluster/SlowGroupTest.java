// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.multiraft.client.KeyValueStore;
import io.multiraft.host.server.GroupPosition;
import io.multiraft.host.server.ServerDefinition;
import io.multiraft.kv.KvLimits;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import io.multiraft.node.ForwardingNodeContext;
import io.multiraft.node.NodeContext;
import io.multiraft.solutions.lab4.TransactionFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class SlowGroupTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(450);

    @TempDir
    private Path folder;

    @Test
    void aGroupWhoseRoundTripIsLongerThanTheSimulatorsTimeoutsServes() throws Exception {
        try (ReferenceGroup group = new ReferenceGroup(folder, 3, SlowGroupTest::slowServer)) {
            ReferenceGroup.start(List.of(group));
            try (KeyValueStore store =
                    KeyValueStore.connect(Addresses.format(group.addresses), Duration.ofMinutes(2))) {
                store.put("k", "v");
                assertThat(store.get("k")).contains("v");
            }
        }
    }

    private static ServerDefinition slowServer(GroupPosition position) {
        ServerDefinition server = ProcessLayers.kvServer(ReferenceGroup.codeWith(new TransactionFactory()))
                .define(position, ServerTimeouts.DEFAULT.service(), KvLimits.DEFAULT);
        return server.withNode((context, services) -> server.node().start(new DelayingContext(context), services));
    }

    private static final class DelayingContext extends ForwardingNodeContext {
        private long calls;

        DelayingContext(NodeContext context) {
            super(context);
        }

        @Override
        public <Q, R> void call(
                Address peer, MethodDescriptor<Q, R> rpc, Q request, CallOptions options, Consumer<R> onReply) {
            setTimer("delay-" + calls++, ROUND_TRIP, () -> super.call(peer, rpc, request, options, onReply));
        }
    }
}
