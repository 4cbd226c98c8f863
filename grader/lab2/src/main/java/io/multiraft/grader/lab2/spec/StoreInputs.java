// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Draw;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Chooses the steps of each {@link StoreModelTest}: random ones, and all short sequences of commands on a key. */
public final class StoreInputs {
    private static final int MAX_RANDOM_STEPS = 30;
    private static final KvLimits LIMITS = new KvLimits(/* maxKeyBytes= */ 2, /* maxValueBytes= */ 4);

    /** Not valid UTF-8. */
    private static final ByteString BINARY = ByteString.fromHex("ff");

    /** Their sizes add up to the limit and beyond. Trimming them or counting their characters changes a result. */
    private static final List<ByteString> VALUES =
            List.of(ByteString.EMPTY, BINARY, Keys.ofText(" A"), Keys.ofText("é\0"), Keys.ofText("large"));

    /** Empty, binary, as long as the limit, and too long although it has only two characters. */
    private static final List<ByteString> UNUSUAL_KEYS =
            List.of(ByteString.EMPTY, BINARY, Keys.ofText("/\0"), Keys.ofText("éa"));

    private static final List<List<KvCommand>> SINGLE_COMMANDS = inputs(/* maxLength= */ 1);
    private static final List<List<KvCommand>> SEQUENCES = Cases.concat(ordinaryInputs(), inputs(/* maxLength= */ 3));

    private static final ServiceSituation PLAIN = new ServiceSituation(ServiceSituation.complete(KvDimensions.PLAIN));

    private StoreInputs() {}

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(KvStoreFactory factory, long seed) {
        List<StoreStep> commands = Draw.steps(List.of(true, true, false), MAX_RANDOM_STEPS, seed, (isWrite, draw) -> {
            Write write = new ServiceStepGenerator(draw).write();
            return new StoreStep.ExecuteDrawn(isWrite ? write : new Write(Operation.GET, write.key(), write.value()));
        });
        return new RandomSteps<>(
                Cases.concat(commands, List.of(new StoreStep.Inspect())),
                ServiceSituation.complete(KvDimensions.PLAIN),
                ServiceSituation.PLAIN_VALUES,
                values -> {
                    ServiceSituation situation = new ServiceSituation(values);
                    return new StoreModelTest(factory, situation.limits(), situation);
                });
    }

    /** Every sequence of up to three commands in every state of a key, followed by a Get. Ordinary ones come first, and then the shortest. */
    public static List<RandomSteps<?>> ofExecute(KvStoreFactory factory) {
        return Lists.transform(SEQUENCES, commands -> ofCase(factory, executed(commands)));
    }

    /** For step 2D: every command in every state of a key, followed by a Get that calls {@code read}. */
    public static List<RandomSteps<?>> ofRead(KvStoreFactory factory) {
        return Lists.transform(
                SINGLE_COMMANDS, commands -> ofCase(factory, Lists.transform(commands, StoreInputs::readOrExecute)));
    }

    private static StoreStep readOrExecute(KvCommand command) {
        return command.getOperation() == Operation.GET ? new StoreStep.Read(command) : new StoreStep.Execute(command);
    }

    /**
     * The replies must depend only on the replicated state, which an invalid command does not change. So for every
     * pair of commands in every state of a key, a second store executes the second one, and then the first is repeated.
     *
     * @param firstContinues whether the first store goes on after the second one has changed the state, which makes its cache stale
     */
    public static List<RandomSteps<?>> withTwoStores(KvStoreFactory factory, boolean firstContinues) {
        return Lists.transform(inEachState(Keys.ofText("k"), 2), commands -> {
            int second = commands.size() - 2;
            List<StoreStep> ending = List.of(
                    new StoreStep.ExecuteElsewhere(commands.get(second), firstContinues),
                    new StoreStep.Execute(commands.get(second - 1)),
                    new StoreStep.ExecuteInvalid(),
                    new StoreStep.Execute(commands.getLast()));
            return ofCase(factory, Cases.concat(executed(commands.subList(0, second)), ending));
        });
    }

    private static List<StoreStep> executed(List<KvCommand> commands) {
        return Lists.transform(commands, StoreStep.Execute::new);
    }

    private static RandomSteps<?> ofCase(KvStoreFactory factory, List<StoreStep> steps) {
        return new RandomSteps<>(List.copyOf(steps), () -> new StoreModelTest(factory, LIMITS, PLAIN));
    }

    /** Commands with short text as their values, so that a wrong reply is not blamed on a special case. */
    private static List<List<KvCommand>> ordinaryInputs() {
        KvCommand get = KvCommands.command(Operation.GET, "k", "");
        List<KvCommand> commands = List.of(
                KvCommands.command(Operation.PUT, "k", "a"),
                KvCommands.command(Operation.APPEND, "k", "b"),
                KvCommands.command(Operation.DELETE, "k", ""));
        return IntStream.rangeClosed(0, 3)
                .boxed()
                .flatMap(length -> Cases.sequences(commands, length).stream())
                .map(sequence -> Cases.<KvCommand>concat(sequence, List.of(get)))
                .toList();
    }

    private static List<List<KvCommand>> inputs(int maxLength) {
        List<List<KvCommand>> inputs = new ArrayList<>();
        for (int length = 1; length <= maxLength; length++) {
            inputs.addAll(inEachState(Keys.ofText("k"), length));
        }
        UNUSUAL_KEYS.forEach(key -> inputs.addAll(inEachState(key, 1)));
        inputs.sort(Comparator.comparingInt(List::size));
        return inputs;
    }

    private static List<List<KvCommand>> inEachState(ByteString key, int length) {
        KvCommand get = KvCommands.command(Operation.GET, key, ByteString.EMPTY);
        KvCommand delete = KvCommands.command(Operation.DELETE, key, ByteString.EMPTY);
        List<KvCommand> commands = new ArrayList<>(List.of(get, delete));
        for (ByteString value : VALUES) {
            commands.add(put(key, value));
            commands.add(KvCommands.command(Operation.APPEND, key, value));
        }
        List<List<KvCommand>> states = List.of(
                List.of(),
                List.of(put(key, ByteString.EMPTY)),
                List.of(put(key, BINARY)),
                List.of(put(key, Keys.ofText("full"))),
                List.of(put(key, BINARY), delete));
        List<List<KvCommand>> inputs = new ArrayList<>();
        for (List<KvCommand> state : states) {
            for (List<KvCommand> sequence : Cases.sequences(commands, length)) {
                inputs.add(Cases.concat(state, sequence, List.of(get)));
            }
        }
        return inputs;
    }

    private static KvCommand put(ByteString key, ByteString value) {
        return KvCommands.command(Operation.PUT, key, value);
    }
}
