// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.storage.Keys;
import java.util.List;
import java.util.Optional;

/** Checks that the replies of a store depend only on the replicated state, which an invalid command does not change. */
public final class StoreStateTest extends ModelBasedTest<KvCommand> {

    /** No message at all, and a message with an unknown operation. */
    private static final List<ByteString> INVALID_COMMANDS = List.of(
            ByteString.fromHex("ffff"),
            KvCommand.newBuilder()
                    .setOperationValue(99)
                    .setKey(Keys.ofText("k"))
                    .build()
                    .toByteString());

    private final KvStoreFactory factory;
    private final boolean firstContinues;

    private StoreStateTest(KvStoreFactory factory, boolean firstContinues) {
        this.firstContinues = firstContinues;
        this.factory = factory;
    }

    /**
     * Every pair of commands in every state of a key.
     *
     * @param firstContinues whether the first store goes on after a second one has changed the state, which makes its cache stale
     */
    public static List<RandomSteps<?>> all(KvStoreFactory factory, boolean firstContinues) {
        return Lists.transform(
                SmallStoreTest.inEachState(Keys.ofText("k"), 2),
                steps -> new RandomSteps<>(steps, () -> new StoreStateTest(factory, firstContinues)));
    }

    @Override
    public Optional<Simulation> simulation() {
        return Optional.empty();
    }

    /** A second store executes the last but one command. Then the command before that one is repeated. */
    @Override
    public void execute(List<KvCommand> commands) {
        if (commands.size() < 3) {
            return;
        }
        int foreign = commands.size() - 2;
        JudgedStore store = new JudgedStore(factory, SmallStoreTest.LIMITS);
        record(store.describeLimits());
        commands.subList(0, foreign).forEach(command -> record(store.execute(command)));
        record(Text.of("kv-spec.second-store"));
        record(store.executeElsewhere(commands.get(foreign), firstContinues));
        record(store.execute(commands.get(foreign - 1)));
        optionally("invalid", () -> {
            record(Text.of("kv-spec.store-gets-invalid"));
            INVALID_COMMANDS.forEach(store::executeInvalid);
        });
        record(store.execute(Iterables.getLast(commands)));
    }
}
