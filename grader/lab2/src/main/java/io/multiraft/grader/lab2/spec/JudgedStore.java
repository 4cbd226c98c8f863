// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.lab2.spec.ServiceSpecification.Execution;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.Outcome;
import io.multiraft.service.State;
import io.multiraft.storage.MemoryStorage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A store under test that begins empty. Each of its replies is compared with {@link ServiceSpecification}. */
final class JudgedStore {
    private final ServiceSpecification specification;
    private final KvStoreFactory factory;
    private final State state = new MemoryState(new MemoryStorage(MemoryStorage.Image.EMPTY));
    private Application<KvCommand> store;
    private ServiceState expectedState = ServiceState.EMPTY;

    /** The rule of the last command that was too large, or had an empty or binary key or value. */
    private Optional<String> ruleOfSpecialCase = Optional.empty();

    JudgedStore(KvStoreFactory factory, KvLimits limits) {
        specification = new ServiceSpecification(limits, /* scopes= */ List.of(0L));
        this.factory = factory;
        store = factory.create(limits);
        store.stateReplaced(state);
    }

    Text describeLimits() {
        KvLimits limits = specification.limits();
        return Text.of("kv-spec.store-limits", limits.maxKeyBytes(), limits.maxValueBytes());
    }

    /** Executes a command and checks its reply. Returns a sentence about both. */
    Text execute(KvCommand command) {
        ByteString reply =
                store.execute(store.decode(command.toByteString()), state).reply();
        return check(command, reply, /* isRead= */ false);
    }

    /**
     * Lets a new store execute the command on the same state. If the first store {@code continues} afterwards, this
     * looks like a snapshot to it.
     */
    Text executeElsewhere(KvCommand command, boolean continues) {
        Application<KvCommand> first = store;
        store = factory.create(specification.limits());
        store.stateReplaced(state);
        Text result = execute(command);
        if (continues) {
            store = first;
            store.stateReplaced(state);
        }
        return result;
    }

    /** Any reply is allowed, but no exception. */
    void executeInvalid(ByteString bytes) {
        store.execute(store.decode(bytes), state);
    }

    /** The same for a Get that does not go through the log. */
    Text read(KvCommand get) {
        return check(get, store.read(store.decode(get.toByteString()), state), /* isRead= */ true);
    }

    private Text check(KvCommand command, ByteString encodedReply, boolean isRead) {
        Execution expected = specification.apply(expectedState, new LoggedCommand(0, 0, command));
        expectedState = expected.next();
        if (expected.rule().equals("2A.10")) {
            ruleOfSpecialCase = Optional.of(expected.rule());
        } else if (!isText(command.getKey()) || (hasValue(command) && !isText(command.getValue()))) {
            ruleOfSpecialCase = Optional.of("2A.9");
        }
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
                                    .breaking(rulesOf(expected, encodedReply));
                });
        return Text.of("kv-spec.store-executes", input, reply);
    }

    private String[] rulesOf(Execution expected, ByteString reply) {
        if (ServiceJudge.decode(reply).getError() == ErrorCode.TOO_LARGE) {
            return new String[] {"2A.10"};
        }
        return Stream.concat(ruleOfSpecialCase.stream(), Stream.of(expected.rule()))
                .distinct()
                .toArray(String[]::new);
    }

    private static boolean hasValue(KvCommand command) {
        return command.getOperation() == Operation.PUT || command.getOperation() == Operation.APPEND;
    }

    private static boolean isText(ByteString bytes) {
        return !bytes.isEmpty() && bytes.isValidUtf8();
    }
}
