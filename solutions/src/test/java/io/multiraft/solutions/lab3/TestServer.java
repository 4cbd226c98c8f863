// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.node.Address;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.solutions.MemoryState;
import io.multiraft.storage.MemoryStorage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The application of a config server with its state, without Raft. */
final class TestServer {
    final MemoryState state;
    private final int nBuckets;
    private final Application<ConfigCommand> application;

    /** Creates a server that starts with the stored state {@code content}. */
    TestServer(int nBuckets, MemoryStorage.Image content) {
        this.nBuckets = nBuckets;
        state = new MemoryState(content);
        application = new ConfigApplicationFactory().create(nBuckets);
        application.stateReplaced(state);
    }

    /** Creates a server of a new cluster. */
    TestServer(int nBuckets) {
        this(nBuckets, MemoryStorage.Image.EMPTY);
    }

    /** Creates groups of three servers with unique addresses. */
    static Map<Long, List<Address>> groups(long... gids) {
        Map<Long, List<Address>> groups = new TreeMap<>();
        for (long gid : gids) {
            groups.put(
                    gid,
                    IntStream.range(0, 3)
                            .mapToObj(server -> new Address("s" + gid + "-" + server))
                            .toList());
        }
        return groups;
    }

    ConfigReply execute(ConfigCommand command) {
        return parse(executeForResult(command).reply());
    }

    /** Executes a command as if this server had received it from the client. */
    ExecutionResult executeForResult(ConfigCommand command) {
        return executeEncoded(encode(nBuckets, command));
    }

    /** Encodes a command for the log as the receiving server does: with that server's number of buckets. */
    static ByteString encode(int nBuckets, ConfigCommand command) {
        return command.toBuilder().setNBuckets(nBuckets).build().toByteString();
    }

    ExecutionResult executeEncoded(ByteString command) {
        return application.execute(application.decode(command), state);
    }

    ConfigReply read(ConfigCommand command) {
        return parse(application.read(command, state));
    }

    /** The configuration with the number {@code version}, which must exist. */
    Config config(long version) {
        return ConfigEncoding.decode(read(ConfigCommands.query(version)).getConfig());
    }

    Optional<Config> find(long version) {
        ConfigReply reply = read(ConfigCommands.query(version));
        return reply.getError() == ErrorCode.OK
                ? Optional.of(ConfigEncoding.decode(reply.getConfig()))
                : Optional.empty();
    }

    Config latest() {
        return config(ConfigCommands.LATEST);
    }

    static ConfigReply parse(ByteString reply) {
        try {
            return ConfigReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }
}
