// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeEvent;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.raft.RaftStatus;
import io.multiraft.service.ClientRequest;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.StateReader;
import io.multiraft.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ConfigServerTest {
    private final RecordingService service = new RecordingService();
    private final NodeRuntime server = new NodeRuntime(
            new Address("server"),
            ignored -> new ConfigServer(service, 12),
            new MemoryStorage(MemoryStorage.Image.EMPTY),
            new Random(1));

    ConfigServerTest() {
        server.deliver(new NodeEvent.Start(), 0);
    }

    @Test
    void queriesAreExecutedAsReads() {
        service.outcome = replied(ConfigReply.newBuilder()
                .setConfig(ConfigEncoding.encode(Config.initial(2)))
                .build());
        ConfigReply reply = send(ConfigCommands.query(ConfigCommands.LATEST));
        assertThat(ConfigEncoding.decode(reply.getConfig())).isEqualTo(Config.initial(2));
        assertThat(service.calls).containsExactly("read 7/3");
    }

    @Test
    void commandsOtherThanQueriesAreSubmitted() {
        service.outcome = replied(ConfigReply.newBuilder().setVersion(9).build());
        assertThat(send(ConfigCommands.move(0, 1)).getVersion()).isEqualTo(9);
        assertThat(send(ConfigCommand.getDefaultInstance()).getVersion()).isEqualTo(9);
        assertThat(service.calls).containsExactly("submit 7/3", "submit 7/3");
    }

    @Test
    void theServerWritesItsNumberOfBucketsIntoEachCommand() {
        service.outcome = replied(ConfigReply.newBuilder().setVersion(9).build());
        send(ConfigCommands.move(0, 1).toBuilder().setNBuckets(99).build());
        assertThat(service.commands)
                .containsExactly(ConfigCommands.move(0, 1).toBuilder()
                        .setNBuckets(12)
                        .build()
                        .toByteString());
    }

    @Test
    void eachFailureHasItsErrorCode() {
        assertThat(toReply(new Outcome.NotLeader(Optional.of(new Address("there")))))
                .isEqualTo(ConfigReply.newBuilder()
                        .setError(ErrorCode.NOT_LEADER)
                        .setLeaderHint("there")
                        .build());
        assertThat(toReply(new Outcome.NotLeader(Optional.empty())).getLeaderHint())
                .isEmpty();
        assertThat(toReply(new Outcome.TimedOut()).getError()).isEqualTo(ErrorCode.TIMEOUT);
        assertThat(toReply(new Outcome.TooLarge(5)).getLimitBytes()).isEqualTo(5);
        assertThat(toReply(new Outcome.TooLarge(5)).getError()).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(toReply(new Outcome.Superseded()).getError()).isEqualTo(ErrorCode.SUPERSEDED);
    }

    @Test
    void aReplyThatCannotBeDecodedIsAnError() {
        assertThatIllegalStateException()
                .isThrownBy(() -> toReply(new Outcome.Replied(ByteString.copyFromUtf8("garbage"))));
    }

    private static ConfigReply toReply(Outcome outcome) {
        return ConfigServer.toReply(outcome);
    }

    private static Outcome replied(ConfigReply reply) {
        return new Outcome.Replied(reply.toByteString());
    }

    private ConfigReply send(ConfigCommand command) {
        ConfigRequest request = ConfigRequest.newBuilder()
                .setClientId(7)
                .setSequence(3)
                .setCommand(command)
                .build();
        String method = ConfigServiceGrpc.getDoCommandMethod().getFullMethodName();
        List<NodeEffect> effects =
                server.deliver(new NodeEvent.Request(1, new Address("client"), method, request.toByteString()), 1);
        try {
            return ConfigReply.parseFrom(((NodeEffect.Reply) effects.get(0)).payload());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Records all requests and completes each of them with {@code outcome}. */
    private static final class RecordingService implements ReplicatedService {
        private final List<String> calls = new ArrayList<>();
        private final List<ByteString> commands = new ArrayList<>();
        private Outcome outcome;

        @Override
        public void start(NodeContext context, Services services) {
            // nothing to start
        }

        @Override
        public void submit(ClientRequest request, Consumer<Outcome> onOutcome) {
            record("submit", request, onOutcome);
        }

        @Override
        public void read(ClientRequest request, Consumer<Outcome> onOutcome) {
            record("read", request, onOutcome);
        }

        private void record(String call, ClientRequest request, Consumer<Outcome> onOutcome) {
            calls.add(call + " " + request.clientId() + "/" + request.sequence());
            commands.add(request.command());
            onOutcome.accept(outcome);
        }

        @Override
        public void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
            throw new UnsupportedOperationException();
        }

        @Override
        public StateReader state() {
            throw new UnsupportedOperationException();
        }

        @Override
        public RaftStatus status() {
            throw new UnsupportedOperationException();
        }
    }
}
