// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.lab2.spec.ServiceState.Part.VALUES;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.lab2.spec.ServiceSpecification.Execution;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.sim.ThrowableSummary;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.TodoException;
import io.multiraft.service.Application;
import io.multiraft.service.Outcome;
import io.multiraft.service.State;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A run of a model-based test of the store alone, without a service or a network. The store begins empty, and each of
 * its replies is compared with {@link ServiceSpecification}. {@link StoreInputs} chooses the steps.
 */
final class StoreModelTest extends ModelBasedTest<StoreStep> {
    /** No message at all, and a message with an unknown operation. */
    private static final List<ByteString> INVALID_COMMANDS = List.of(
            ByteString.fromHex("ffff"),
            KvCommand.newBuilder()
                    .setOperationValue(99)
                    .setKey(Keys.ofText("k"))
                    .build()
                    .toByteString());

    private final KvStoreFactory factory;
    private final ServiceSpecification specification;
    private final ScriptedClients clients;
    private final State state = new MemoryState(new MemoryStorage(MemoryStorage.Image.EMPTY));
    private Application<KvCommand> store;
    private ServiceState expectedState = ServiceState.EMPTY;

    private final Set<ByteString> keys = new HashSet<>();

    StoreModelTest(KvStoreFactory factory, KvLimits limits, ServiceSituation situation) {
        this.factory = factory;
        this.specification = new ServiceSpecification(limits, /* scopes= */ List.of(0L));
        this.clients = new ScriptedClients(situation);
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.empty();
    }

    @Override
    public void execute(List<StoreStep> steps) {
        KvLimits limits = specification.limits();
        use(factory.create(limits));
        record(Text.of("kv-spec.store-limits", limits.maxKeyBytes(), limits.maxValueBytes()));
        steps.forEach(this::execute);
    }

    private void execute(StoreStep step) {
        switch (step) {
            case StoreStep.Execute fixed -> record(execute(fixed.command()));
            case StoreStep.ExecuteDrawn drawn -> record(execute(clients.commandOf(drawn.command())));
            case StoreStep.Read read ->
                record(check(
                        read.get(), store.read(store.decode(read.get().toByteString()), state), /* isRead= */ true));
            case StoreStep.ExecuteElsewhere elsewhere -> executeElsewhere(elsewhere);
            case StoreStep.ExecuteInvalid _ -> {
                record(Text.of("kv-spec.store-gets-invalid"));
                INVALID_COMMANDS.forEach(this::executeInvalid);
            }
            case StoreStep.Inspect _ -> clients.inspections().forEach(this::execute);
        }
    }

    private void executeInvalid(ByteString command) {
        try {
            store.execute(store.decode(command), state);
        } catch (TodoException | Violation e) {
            throw e;
        } catch (RuntimeException e) {
            Text exception = CodeUnderTest.description(ThrowableSummary.of(e));
            throw new Violation(Property.CRASH, Text.of("kv-spec.invalid-command-throws", exception));
        }
    }

    private void use(Application<KvCommand> next) {
        store = next;
        store.stateReplaced(state);
    }

    private void executeElsewhere(StoreStep.ExecuteElsewhere step) {
        Application<KvCommand> first = store;
        record(Text.of("kv-spec.second-store"));
        use(factory.create(specification.limits()));
        record(execute(step.command()));
        if (step.firstContinues()) {
            use(first);
        }
    }

    /** Executes a command and checks its reply. Returns a sentence about both. */
    private Text execute(KvCommand command) {
        ByteString reply =
                store.execute(store.decode(command.toByteString()), state).reply();
        return check(command, reply, /* isRead= */ false);
    }

    private Text check(KvCommand command, ByteString encodedReply, boolean isRead) {
        boolean isOtherKey = keys.add(command.getKey()) && keys.size() > 1;
        if (isOtherKey || !isText(command.getKey()) || (hasValue(command) && !isText(command.getValue()))) {
            expectedState = expectedState.shapedBy("2A.9", VALUES);
        }
        Execution expected = specification.apply(expectedState, new LoggedCommand(0, 0, command));
        expectedState = expected.next();
        ErrorCode error = ServiceJudge.decode(encodedReply, isRead ? "2D.store-read" : "2A.operations")
                .getError();
        Outcome.Replied actual = new Outcome.Replied(encodedReply);
        Operation operation = command.getOperation();
        Text input = ScriptedClients.describe(command);
        Text reply = ServiceJudge.describe(operation, actual);
        Violation.require(
                ServiceJudge.isSame(operation, expected.outcome(), actual),
                Property.LINEARIZABILITY,
                Property.SIZE_BUDGET,
                () -> {
                    Text correct = ServiceJudge.describe(operation, expected.outcome());
                    return isRead
                            ? Text.of("kv-spec.wrong-store-read", input, correct, reply)
                            : Text.of("kv-spec.wrong-store-reply", input, correct, reply)
                                    .breaking(rulesOf(expected, error));
                });
        return Text.of("kv-spec.store-executes", input, reply);
    }

    private String[] rulesOf(Execution expected, ErrorCode error) {
        boolean isAboutLimit = error == ErrorCode.TOO_LARGE || expected.rule().equals("2A.10");
        return isAboutLimit ? new String[] {"2A.10"} : expected.next().rulesOf(VALUES);
    }

    private static boolean hasValue(KvCommand command) {
        return command.getOperation() == Operation.PUT || command.getOperation() == Operation.APPEND;
    }

    private static boolean isText(ByteString bytes) {
        return !bytes.isEmpty() && bytes.isValidUtf8();
    }
}
