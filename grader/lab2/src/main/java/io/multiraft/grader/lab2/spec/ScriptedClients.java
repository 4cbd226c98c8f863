// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.lab2.spec.ServiceRequest.Method;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The clients of a {@link ServiceModelTest}. They turn its steps into requests. */
public final class ScriptedClients {
    /** A client, which numbers its commands. */
    private static final class Client {
        private final long id;
        private final List<ServiceRequest> sent = new ArrayList<>();
        private long lastSequence;

        Client(long id, long lastSequence) {
            this.id = id;
            this.lastSequence = lastSequence;
        }
    }

    /** The id of the first client of {@link #manyPuts}, and the number in its key. */
    private static final int FIRST_OF_MANY = 500;

    private final ServiceSituation situation;
    private final KvLimits limits;
    private final List<ByteString> keys;
    private final List<Client> clients;
    private int valueCount;

    ScriptedClients(ServiceSituation situation) {
        this.situation = situation;
        this.limits = situation.limits();
        this.keys = situation.keys();
        long lastSequence = KvDimensions.numberBeforeFirst(situation.values());
        this.clients = situation.clientIds().stream()
                .map(id -> new Client(id, lastSequence))
                .toList();
    }

    int count() {
        return clients.size();
    }

    /** A Get for each key of the usual clients, and in a long run for some keys of the others. */
    List<KvCommand> inspections() {
        List<ByteString> inspected = new ArrayList<>(keys);
        if (situation.get(KvDimensions.LONG_RUN)) {
            IntStream.of(0, 123, 251).forEach(number -> inspected.add(keyOfMany(number)));
        }
        return inspected.stream().map(key -> command(Operation.GET, key, "")).toList();
    }

    /** The next command of a client, which increases its sequence number by {@code increment}. */
    ServiceRequest write(Pick client, long increment, ServiceStep.Write write, int followUps) {
        return submit(client.from(clients), increment, commandOf(write), followUps);
    }

    ServiceRequest read(Pick client, ServiceStep.Key key) {
        return read(client.from(clients), bytesOf(key));
    }

    /** The first commands of {@code count} new clients. */
    List<ServiceRequest> manyPuts(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> submit(
                        new Client(FIRST_OF_MANY + number, 0), 1, command(Operation.PUT, keyOfMany(number), "m"), 0))
                .toList();
    }

    private static ByteString keyOfMany(int number) {
        return ByteString.copyFromUtf8("0" + (FIRST_OF_MANY + number));
    }

    /** A copy of an earlier command of the client: of the last one if {@code back} is 0, of the one before it if 1. */
    Optional<ServiceRequest> copy(Pick client, int back) {
        List<ServiceRequest> sent = client.from(clients).sent;
        if (sent.size() <= back) {
            return Optional.empty();
        }
        ServiceRequest earlier = sent.get(sent.size() - 1 - back);
        return Optional.of(
                new ServiceRequest(Method.SUBMIT, earlier.command(), Text.of("kv-spec.copy-of", earlier.text()), 0));
    }

    /** What a client sends next, if it does so from within the callback of the previous command. */
    ServiceRequest followUp(ServiceRequest previous, boolean isRead) {
        Client client = clients.stream()
                .filter(each -> each.id == previous.command().clientId())
                .findFirst()
                .orElseThrow();
        return isRead
                ? read(client, keys.get(0))
                : submit(
                        client,
                        1,
                        command(Operation.APPEND, keys.get(0), valueOf(Value.UNIQUE)),
                        previous.followUps() - 1);
    }

    /** A command of the service itself. */
    static ServiceRequest internal(KvCommand command) {
        LoggedCommand logged = new LoggedCommand(0, 0, command);
        return new ServiceRequest(Method.PROPOSE, logged, describe(logged), 0);
    }

    private ServiceRequest submit(Client client, long increment, KvCommand command, int followUps) {
        client.lastSequence += increment;
        ServiceRequest request = numbered(Method.SUBMIT, client, command, followUps);
        client.sent.add(request);
        return request;
    }

    private ServiceRequest read(Client client, ByteString key) {
        client.lastSequence++;
        return numbered(Method.READ, client, command(Operation.GET, key, ""), 0);
    }

    private ServiceRequest numbered(Method method, Client client, KvCommand command, int followUps) {
        LoggedCommand logged = new LoggedCommand(client.id, client.lastSequence, command);
        Text text = situation.hasScopes()
                ? Text.of(
                        "kv-spec.command-in-scope",
                        logged.sequence(),
                        logged.clientId(),
                        ScopedStore.scopeOf(command, situation.scopes()),
                        describe(command))
                : describe(logged);
        return new ServiceRequest(method, logged, text, followUps);
    }

    KvCommand commandOf(ServiceStep.Write write) {
        Operation operation = write.operation();
        boolean hasValue = operation == Operation.PUT || operation == Operation.APPEND;
        return command(operation, bytesOf(write.key()), hasValue ? valueOf(write.value()) : "");
    }

    private String valueOf(Value value) {
        return switch (value) {
            case UNIQUE -> "v" + ++valueCount;
            case COMMON -> "v";
            case EMPTY -> "";
            case BELOW_LIMIT -> ".".repeat(limits.maxValueBytes() - 1);
            case AT_LIMIT -> ".".repeat(limits.maxValueBytes());
            case ABOVE_LIMIT -> ".".repeat(limits.maxValueBytes() + 1);
            case ABOVE_RAFT_LIMIT -> ".".repeat(situation.maxCommandBytes() + 500);
        };
    }

    private ByteString bytesOf(ServiceStep.Key key) {
        ByteString bytes = key.which().from(keys);
        int padding = key.isTooLong() ? limits.maxKeyBytes() + 1 - bytes.size() : 0;
        return bytes.concat(ByteString.copyFromUtf8(".".repeat(padding)));
    }

    private static KvCommand command(Operation operation, ByteString key, String value) {
        return KvCommands.command(operation, key, ByteString.copyFromUtf8(value));
    }

    static Text describe(LoggedCommand logged) {
        return logged.sequence() == 0
                ? Text.of("kv-spec.internal-command", describe(logged.command()))
                : Text.of(
                        "kv-spec.command-of-client", logged.sequence(), logged.clientId(), describe(logged.command()));
    }

    public static Text describe(KvCommand command) {
        if (ScopedStore.changesScope(command)) {
            return ScopedStore.describe(command);
        }
        boolean hasValue = command.getOperation() == Operation.PUT
                || command.getOperation() == Operation.APPEND
                || !command.getValue().isEmpty();
        String value = hasValue ? " " + FieldText.ofData(command.getValue()) : "";
        return Text.of("kv-spec.command", command.getOperation(), FieldText.ofData(command.getKey()), value);
    }
}
