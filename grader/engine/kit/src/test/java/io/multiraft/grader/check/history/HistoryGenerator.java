// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Generates a random history of a linearizable store, in which some operations never return.
 *
 * @param operations number of operations that return
 * @param clients number of concurrent clients
 * @param keys number of keys
 * @param pending maximum number of operations that never return; each takes effect at once, much later, or never
 * @param gets percentage of gets; likewise {@code puts} and {@code deletes}; all other operations are appends
 * @param losesAppend whether the store loses an acknowledged append near the end, so that the history is not
 *     linearizable if a later read shows it
 * @param seed seed of the random choices
 */
record HistoryGenerator(
        int operations,
        int clients,
        int keys,
        int pending,
        int gets,
        int puts,
        int deletes,
        boolean losesAppend,
        long seed) {

    private record PendingCall(int operation, Input input) {}

    List<Operation<Input, Output>> generate() {
        Random random = new Random(seed);
        KvModel model = new KvModel();
        History<Input, Output> history = new History<>();
        Map<String, Optional<Rope>> store = new HashMap<>();
        List<Input> delayedInputs = new ArrayList<>();
        PendingCall[] pendingCalls = new PendingCall[clients];
        int nextClient = clients;
        int pendingLeft = pending;
        boolean mustLoseAppend = losesAppend;
        for (int callCount = 0, returnCount = 0; returnCount < operations; ) {
            if (!delayedInputs.isEmpty() && random.nextInt(operations) < 20) {
                execute(delayedInputs.remove(random.nextInt(delayedInputs.size())), store, model);
            }
            int slot = random.nextInt(clients);
            if (pendingCalls[slot] != null) {
                // the operation takes effect between its call and its return
                Input input = pendingCalls[slot].input();
                boolean isLost =
                        mustLoseAppend && returnCount > operations * 4 / 5 && input.kind() == KvModel.Kind.APPEND;
                mustLoseAppend &= !isLost;
                Output output = isLost ? new KvModel.Done() : execute(input, store, model);
                history.recordReturn(
                        pendingCalls[slot].operation(), Optional.of(output), 1000L * callCount + returnCount);
                returnCount++;
                pendingCalls[slot] = null;
            } else {
                Input input = input(random, callCount++);
                if (pendingLeft > 0 && random.nextInt(operations) < pending * 2) {
                    pendingLeft--;
                    history.recordCall(nextClient++, input, 1000L * callCount);
                    int effect = random.nextInt(3);
                    if (effect == 0) {
                        execute(input, store, model);
                    } else if (effect == 1) {
                        delayedInputs.add(input);
                    }
                } else {
                    pendingCalls[slot] = new PendingCall(history.recordCall(slot, input, 1000L * callCount), input);
                }
            }
        }
        return history.operations();
    }

    private Input input(Random random, int number) {
        String key = "k" + random.nextInt(keys);
        String value = String.format("<%014d>", number);
        int roll = random.nextInt(100);
        return roll < gets
                ? Input.get(key)
                : roll < gets + puts
                        ? Input.put(key, value)
                        : roll < gets + puts + deletes ? Input.delete(key) : Input.append(key, value);
    }

    /** Changes {@code store}, and returns the correct output. */
    static Output execute(Input input, Map<String, Optional<Rope>> store, KvModel model) {
        Optional<Rope> state = store.getOrDefault(input.key(), Optional.empty());
        store.put(input.key(), model.step(state, input, Optional.empty()).orElseThrow());
        return switch (input.kind()) {
            case GET ->
                state.<Output>map(text -> new KvModel.Found(text.toString())).orElse(new KvModel.NoSuchKey());
            case PUT, APPEND -> new KvModel.Done();
            case DELETE -> state.isPresent() ? new KvModel.Done() : new KvModel.NoSuchKey();
        };
    }
}
