// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.ModelBasedTest;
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
import java.util.Optional;

/** Compares the store with its specification for one of all short sequences of commands on a key. */
public final class SmallStoreTest extends ModelBasedTest<KvCommand> {
    static final KvLimits LIMITS = new KvLimits(/* maxKeyBytes= */ 2, /* maxValueBytes= */ 4);

    /** Not valid UTF-8. */
    private static final ByteString BINARY = ByteString.fromHex("ff");

    /** Their sizes add up to the limit and beyond. Trimming them or counting their characters changes a result. */
    private static final List<ByteString> VALUES =
            List.of(ByteString.EMPTY, BINARY, Keys.ofText(" A"), Keys.ofText("é\0"), Keys.ofText("large"));

    /** Empty, binary, as long as the limit, and too long although it has only two characters. */
    private static final List<ByteString> UNUSUAL_KEYS =
            List.of(ByteString.EMPTY, BINARY, Keys.ofText("/\0"), Keys.ofText("éa"));

    private static final List<List<KvCommand>> SINGLE_COMMANDS = inputs(/* maxLength= */ 1);
    private static final List<List<KvCommand>> SEQUENCES = inputs(/* maxLength= */ 3);

    private final KvStoreFactory factory;
    private final boolean usesRead;

    private SmallStoreTest(KvStoreFactory factory, boolean usesRead) {
        this.factory = factory;
        this.usesRead = usesRead;
    }

    /** Every sequence of up to three commands in every state of a key, followed by a Get. The shortest come first. */
    public static List<RandomSteps<?>> ofExecute(KvStoreFactory factory) {
        return Lists.transform(
                SEQUENCES, steps -> new RandomSteps<>(steps, () -> new SmallStoreTest(factory, /* usesRead= */ false)));
    }

    /** For step 2D: every command in every state of a key, followed by a Get that calls {@code read}. */
    public static List<RandomSteps<?>> ofRead(KvStoreFactory factory) {
        return Lists.transform(
                SINGLE_COMMANDS,
                steps -> new RandomSteps<>(steps, () -> new SmallStoreTest(factory, /* usesRead= */ true)));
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

    static List<List<KvCommand>> inEachState(ByteString key, int length) {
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

    @Override
    public Optional<Simulation> simulation() {
        return Optional.empty();
    }

    @Override
    public void execute(List<KvCommand> commands) {
        JudgedStore store = new JudgedStore(factory, LIMITS);
        record(store.describeLimits());
        for (KvCommand command : commands) {
            record(usesRead && command.getOperation() == Operation.GET ? store.read(command) : store.execute(command));
        }
    }
}
