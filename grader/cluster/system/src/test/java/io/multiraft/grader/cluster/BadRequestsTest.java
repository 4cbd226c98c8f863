// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.cluster.cli.ClusterStatusCommand;
import io.multiraft.grader.cluster.cli.ConfigClientCommand;
import io.multiraft.grader.cluster.cli.KvCommand;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.host.rpc.ChangeMembersRequest;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.LogEntry;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.shard.rpc.DeleteRequest;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.storage.Keys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** No request stops a server of any kind, now or later. {@code -Dfuzz.seed} and {@code -Dfuzz.requests} try more. */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BadRequestsTest {
    private static final long SEED = Long.getLong("fuzz.seed", 1);
    private static final int REQUESTS_PER_METHOD = Integer.getInteger("fuzz.requests", 30);
    private static final ByteString JSON = Keys.ofText("{\"key\":\"a\"}");
    private static final Set<Code> USUAL_CODES =
            Set.of(Code.OK, Code.INVALID_ARGUMENT, Code.PERMISSION_DENIED, Code.UNIMPLEMENTED, Code.NOT_FOUND);
    private static final Map<String, ReferenceGroup> GROUPS = new LinkedHashMap<>();

    @BeforeAll
    static void startAllKinds(@TempDir Path folder) throws Exception {
        GROUPS.put("kv", new ReferenceGroup(folder, 2, ReferenceGroup::kv));
        GROUPS.put("raft", new ReferenceGroup(folder, 1, ReferenceGroup::raftOnly));
        GROUPS.put(
                "shard",
                new ReferenceGroup(
                        folder, 1, position -> ReferenceGroup.shard(1, position, GROUPS.get("config").addresses)));
        GROUPS.put("config", new ReferenceGroup(folder, 1, ReferenceGroup::config));
        ReferenceGroup.start(GROUPS.values());
        configure(ConfigCommands.join(Map.of(1L, GROUPS.get("shard").addresses)));
    }

    @AfterEach
    void noServerHasFailed() {
        GROUPS.values().forEach(group -> assertThat(group.failures).isEmpty());
    }

    @AfterAll
    static void stop() {
        GROUPS.values().forEach(ReferenceGroup::close);
    }

    /** Executes a command without a client id, and always with the same sequence number. */
    private static ConfigReply configure(ConfigCommand command) {
        try (RawClient client = new RawClient(GROUPS.get("config").leader())) {
            return client.call(
                            ConfigServiceGrpc.getDoCommandMethod(),
                            ConfigRequest.newBuilder().setSequence(1).setCommand(command))
                    .as(ConfigReply.parser());
        }
    }

    /** Like {@link #configure}. A KvRequest is also a valid ShardRequest. */
    private static String execute(String kind, Operation operation, String value) {
        KvRequest.Builder request =
                KvRequest.newBuilder().setSequence(1).setCommand(KvCommands.command(operation, "hero", value));
        MethodDescriptor<?, ?> method =
                kind.equals("shard") ? ShardKvServiceGrpc.getDoCommandMethod() : KvServiceGrpc.getDoCommandMethod();
        Supplier<KvReply> attempt = () -> {
            try (RawClient client = new RawClient(GROUPS.get(kind).leader())) {
                return client.call(method, request).as(KvReply.parser());
            }
        };
        return ReferenceGroup.await(attempt, reply -> reply.getError() == ErrorCode.OK)
                .getValue()
                .toStringUtf8();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv", "raft", "shard"})
    void writesWithoutAClientIdAreAllExecuted(String kind) {
        execute(kind, Operation.PUT, "first");
        execute(kind, Operation.PUT, "second");

        assertThat(execute(kind, Operation.GET, "")).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv", "shard"})
    void anAppendWithoutASessionIsRefused(String kind) throws Exception {
        MethodDescriptor<?, ?> method =
                kind.equals("shard") ? ShardKvServiceGrpc.getDoCommandMethod() : KvServiceGrpc.getDoCommandMethod();
        KvRequest append = KvRequest.newBuilder()
                .setCommand(KvCommands.command(Operation.APPEND, "list", "x"))
                .build();
        try (RawClient client = new RawClient(GROUPS.get(kind).leader())) {
            assertThat(List.of(
                            append.toBuilder().setSequence(1),
                            append.toBuilder().setClientId(7)))
                    .allMatch(request -> client.call(method, request).code() == Code.INVALID_ARGUMENT);
            assertThat(client.call(method, append.toBuilder().setClientId(7).setSequence(1))
                            .code())
                    .isEqualTo(Code.OK);
        }
    }

    @Test
    void changesOfTheConfigurationWithoutAClientIdAreAllExecuted() {
        long version = configure(ConfigCommands.move(0, 1)).getVersion();

        assertThat(configure(ConfigCommands.move(1, 1)).getVersion()).isEqualTo(version + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv", "raft", "shard", "config"})
    void eachMethodRefusesJsonAndAWrongNumberOfMessages(String kind) throws Exception {
        try (RawClient client = new RawClient(GROUPS.get(kind).leader())) {
            assertThat(client.methods()).hasSizeGreaterThan(15).allSatisfy((name, method) -> {
                assertThat(client.codeOf(name, JSON)).as(name).isEqualTo(Code.INTERNAL);
                if (!method.isClientStreaming()) {
                    assertThat(client.codeOf(name)).as(name).isEqualTo(Code.INTERNAL);
                    assertThat(client.codeOf(name, ByteString.EMPTY, ByteString.EMPTY))
                            .as(name)
                            .isIn(Code.CANCELLED, Code.INVALID_ARGUMENT); // gRPC resets the stream at a second message
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv", "raft", "shard", "config"})
    void onlyQueriesAndStreamsAcceptAnEmptyRequest(String kind) throws Exception {
        try (RawClient client = new RawClient(GROUPS.get(kind).leader())) {
            assertThat(client.methods().keySet())
                    .filteredOn(name -> name.startsWith("multiraft"))
                    .allSatisfy(name -> assertThat(client.codeOf(name, ByteString.EMPTY))
                            .isEqualTo(
                                    name.matches(".*/(Status|MeasureStages|Describe|Exchange)")
                                            ? Code.OK
                                            : Code.INVALID_ARGUMENT));
        }
    }

    @Test
    void neitherAClientNorAServerOfAnotherGroupCanAppendAnEntry() {
        Address server = GROUPS.get("config").leader();
        Address other = GROUPS.get("shard").leader();
        ByteString request = AppendEntriesRequest.newBuilder()
                .setTerm(1_000)
                .setLeader(other.text())
                .addEntries(LogEntry.newBuilder().setTerm(1_000).setCommand(JSON))
                .build()
                .toByteString();
        String method = RaftServiceGrpc.getAppendEntriesMethod().getFullMethodName();
        try (RawClient client = new RawClient(server)) {
            assertThat(List.of(
                            client.call(method, new Metadata(), request),
                            client.exchange(method, new Metadata(), request),
                            client.exchange(method, RawClient.headersOfGroup2(other, server, "d", ""), request)))
                    .extracting(RawClient.Result::code)
                    .containsOnly(Code.PERMISSION_DENIED);
        }
    }

    @Test
    void aClientCanNeitherDeleteAFrozenCopyNorAddAnOverlongAddress() {
        Address server = GROUPS.get("shard").leader();
        String overlong = server.text().replace(":", ":" + "0".repeat(70_000));
        try (RawClient client = new RawClient(server)) {
            assertThat(client.call(
                                    ShardKvServiceGrpc.getDeleteMethod(),
                                    DeleteRequest.newBuilder().setVersion(1))
                            .code())
                    .isEqualTo(Code.PERMISSION_DENIED);
            assertThat(client.call(
                                    GroupServiceGrpc.getChangeMembersMethod(),
                                    ChangeMembersRequest.newBuilder().setServer(overlong))
                            .code())
                    .isEqualTo(Code.INVALID_ARGUMENT);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "kv get a --servers, config, Name them with --config",
        "kv put a b --servers, shard, Name their config servers with --config",
        "kv get a --config, kv, names a single group",
        "config query --servers, raft, names a single group",
        "config leave 1 --servers, shard, names shard servers",
        "status --config, shard, names shard servers"
    })
    void aCommandSaysThatItWasGivenTheWrongKindOfServers(String words, String kind, String message) {
        List<Exception> errors = new ArrayList<>();
        new CommandLine(CommandLine.Model.CommandSpec.create())
                .addSubcommand(new KvCommand())
                .addSubcommand(new ConfigClientCommand())
                .addSubcommand(new ClusterStatusCommand())
                .setExecutionExceptionHandler((error, command, parsed) -> {
                    errors.add(error);
                    return ExitCode.CANNOT_START;
                })
                .execute((words + " " + Addresses.format(GROUPS.get(kind).addresses)).split(" "));

        assertThat(errors)
                .singleElement()
                .isInstanceOf(IllegalArgumentException.class)
                .asString()
                .contains(message);
    }

    @Test
    void oneServerOfTheRightKindIsEnough() {
        List<Address> all = GROUPS.values().stream()
                .flatMap(group -> group.addresses.stream())
                .toList();

        try (ChosenCluster cluster = ChosenCluster.at(Destination.sharded(all), "--config", Duration.ofMinutes(2))) {
            assertThat(cluster.identify(all, /* acceptsAnyKind= */ false, 120).getName())
                    .isEqualTo("config");
        }
    }

    /** Runs after the others, because random commands change the configuration. */
    @Test
    @Order(Order.DEFAULT + 1)
    void theServersSurviveRandomRequestsAndARestartAfterThem() throws Exception {
        List<String> stores = List.of("kv", "raft", "shard");
        stores.forEach(kind -> execute(kind, Operation.PUT, "monkey"));
        RandomRequests requests = new RandomRequests(SEED);
        for (String kind : stores) {
            for (Address server : GROUPS.get(kind).addresses) {
                fuzz(server, requests);
            }
            assertThat(execute(kind, Operation.GET, "")).isEqualTo("monkey");
        }
        fuzz(GROUPS.get("config").leader(), requests);
        ConfigReply latest = configure(ConfigCommands.query(ConfigCommands.LATEST));

        stop();
        ReferenceGroup.start(GROUPS.values());

        assertThat(execute("kv", Operation.GET, "")).isEqualTo("monkey");
        assertThat(execute("raft", Operation.GET, "")).isEqualTo("monkey");
        assertThat(configure(ConfigCommands.query(ConfigCommands.LATEST))).isEqualTo(latest);
        assertThat(GROUPS.get("shard").leader()).isNotNull();
    }

    private static void fuzz(Address server, RandomRequests requests) throws Exception {
        try (RawClient client = new RawClient(server)) {
            client.methods().forEach((name, method) -> {
                for (int i = 0; i < REQUESTS_PER_METHOD; i++) {
                    sendBothWays(client, name, method.getInputType(), requests.next(method.getInputType()));
                }
            });
            Stream.generate(() -> requests.next(Greeting.getDescriptor()))
                    .filter(header -> header.size() < 30_000)
                    .limit(REQUESTS_PER_METHOD)
                    .forEach(header -> assertThat(client.exchange("", RawClient.greetingHeader(header), JSON)
                                    .code())
                            .isIn(Code.INTERNAL, Code.INVALID_ARGUMENT, Code.FAILED_PRECONDITION, Code.UNIMPLEMENTED));
        }
    }

    private static void sendBothWays(RawClient client, String method, Descriptor type, ByteString request) {
        Supplier<String> description = () -> method + " " + HexFormat.of().formatHex(request.toByteArray());
        Set<Code> expected = isWellFormed(type, request) ? USUAL_CODES : Set.of(Code.INTERNAL, Code.UNIMPLEMENTED);
        assertThat(client.codeOf(method, request)).as(description).isIn(expected);
        assertThat(client.exchange(method, new Metadata(), request).code())
                .as(description)
                .isIn(expected);
    }

    private static boolean isWellFormed(Descriptor type, ByteString request) {
        try {
            return DynamicMessage.parseFrom(type, request).isInitialized();
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aServerWithoutALeaderIsAliveButItsStoreIsNotServing() {
        ReferenceGroup group = GROUPS.get("kv");
        int leader = group.addresses.indexOf(group.leader());
        try (RawClient follower = new RawClient(group.addresses.get(1 - leader))) {
            Function<String, ServingStatus> health = service -> HealthGrpc.newBlockingStub(follower.channel)
                    .check(HealthCheckRequest.newBuilder().setService(service).build())
                    .getStatus();
            ReferenceGroup.await(() -> health.apply(KvServiceGrpc.SERVICE_NAME), ServingStatus.SERVING::equals);

            group.servers.get(leader).halt();

            ReferenceGroup.await(() -> health.apply(KvServiceGrpc.SERVICE_NAME), ServingStatus.NOT_SERVING::equals);
            assertThat(health.apply("")).isEqualTo(ServingStatus.SERVING);
            assertThatThrownBy(() -> health.apply(ConfigServiceGrpc.SERVICE_NAME))
                    .hasMessageContaining("NOT_FOUND");
        }
    }
}
