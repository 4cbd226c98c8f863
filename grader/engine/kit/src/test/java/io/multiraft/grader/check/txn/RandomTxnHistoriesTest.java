// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Violation;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the checker with trying all orders, on runs of a store that is correct or has faults. */
class RandomTxnHistoriesTest {
    private static final TxnResult UNKNOWN = new TxnResult.Unknown("");
    private static final TxnResult ABORTED = new TxnResult.Aborted("");

    private static final class Call {
        Transaction transaction;
        TxnResult result = UNKNOWN;
        int number;
        int called;
        int returned = Integer.MAX_VALUE;
    }

    private static final class Run {
        final TxnHistoryChecker checker = new TxnHistoryChecker();
        final List<Call> calls = new ArrayList<>();
        final List<Map<ByteString, ByteString>> states = new ArrayList<>(List.of(Map.of()));
        final List<Call> delayed = new ArrayList<>();
        final Random random;
        final int keys;
        final boolean hasUniqueValues;
        final double faultRate;
        int time;

        Run(long seed, int size, int keys, boolean hasUniqueValues, double faultRate) {
            this.random = new Random(seed * 7919);
            this.keys = keys;
            this.hasUniqueValues = hasUniqueValues;
            this.faultRate = faultRate;
            Map<Integer, Call> running = new HashMap<>();
            while (calls.size() < size || !running.isEmpty()) {
                int client = random.nextInt(4);
                if (running.containsKey(client)) {
                    if (advance(running.get(client))) {
                        running.remove(client);
                    }
                } else if (calls.size() < size) {
                    running.put(client, call(client, randomTransaction()));
                }
                if (!delayed.isEmpty() && random.nextInt(20) == 0) {
                    serve(delayed.remove(0));
                }
            }
            Transaction audit = Transaction.EMPTY;
            for (int key = 0; key < keys; key++) {
                audit = audit.get("k" + key);
            }
            Call last = call(0, audit);
            last.result = serve(last);
            advance(last);
        }

        Call call(int client, Transaction transaction) {
            Call call = new Call();
            call.transaction = transaction;
            call.called = time++;
            call.number = checker.recordCall(client, transaction, time);
            calls.add(call);
            return call;
        }

        /** Returns whether the client is free again. */
        boolean advance(Call call) {
            if (!call.result.equals(UNKNOWN)) {
                call.returned = time++;
                checker.recordReturn(call.number, call.result, time);
            } else if (random.nextInt(10) > 0) {
                call.result = serve(call);
                return false;
            } else if (random.nextBoolean()) {
                delayed.add(call);
            }
            return true;
        }

        TxnResult serve(Call call) {
            Map<ByteString, ByteString> state =
                    new HashMap<>(random.nextDouble() < faultRate ? recentState() : states.getLast());
            TxnResult result = execute(call.transaction, state, -1);
            if (result instanceof TxnResult.Committed || random.nextDouble() < faultRate) {
                states.add(state);
            }
            return random.nextDouble() < faultRate / 4 ? ABORTED : result;
        }

        Map<ByteString, ByteString> recentState() {
            return states.get(Math.max(0, states.size() - 1 - random.nextInt(4)));
        }

        Transaction randomTransaction() {
            Transaction txn = Transaction.EMPTY;
            for (int i = random.nextInt(4); i >= 0; i--) {
                String key = "k" + random.nextInt(keys);
                String value = hasUniqueValues
                        ? time++ + ";"
                        : List.of("", "x", "y", "xy").get(random.nextInt(4));
                txn = switch (random.nextInt(12)) {
                    case 0 -> txn.delete(key);
                    case 1, 2 -> txn.put(key, value);
                    case 3, 4 ->
                        txn.with(
                                TxnOperation.Kind.EXPECT,
                                Keys.ofText(key),
                                Optional.ofNullable(recentState().get(Keys.ofText(key))));
                    case 5, 6, 7 -> txn.get(key);
                    default -> txn.append(key, value);
                };
            }
            return txn;
        }

        boolean passes() {
            try {
                checker.check();
                return true;
            } catch (Violation violation) {
                assertThat(violation.getMessage().split(" ", -1)).hasSizeLessThan(90);
                return false;
            }
        }
    }

    /** Evaluates only the condition at {@code onlyCondition}, or all if that is -1. */
    private static TxnResult execute(Transaction txn, Map<ByteString, ByteString> state, int onlyCondition) {
        List<Optional<ByteString>> values = new ArrayList<>();
        for (TxnOperation each : txn.operations()) {
            switch (each.getKind()) {
                case GET -> values.add(Optional.ofNullable(state.get(each.getKey())));
                case PUT -> state.put(each.getKey(), each.getValue());
                case APPEND -> state.merge(each.getKey(), each.getValue(), ByteString::concat);
                case DELETE -> state.remove(each.getKey());
                default -> {
                    boolean holds = each.hasValue()
                            ? each.getValue().equals(state.get(each.getKey()))
                            : !state.containsKey(each.getKey());
                    if (!holds && (onlyCondition < 0 || onlyCondition == each.getPosition())) {
                        return new TxnResult.ConditionFailed(each.getPosition());
                    }
                }
            }
        }
        return new TxnResult.Committed(values);
    }

    private static boolean hasOrder(List<Call> calls, Map<ByteString, ByteString> state) {
        int firstReturn = calls.stream().mapToInt(call -> call.returned).min().orElse(Integer.MAX_VALUE);
        return firstReturn == Integer.MAX_VALUE
                || calls.stream().filter(call -> call.called < firstReturn).anyMatch(call -> {
                    Map<ByteString, ByteString> next = new HashMap<>(state);
                    TxnResult result = call.result.equals(ABORTED)
                            ? ABORTED
                            : execute(
                                    call.transaction,
                                    next,
                                    call.result instanceof TxnResult.ConditionFailed failed ? failed.position() : -1);
                    return (call.result.equals(UNKNOWN) || call.result.equals(result))
                            && hasOrder(
                                    calls.stream()
                                            .filter(other -> !other.equals(call))
                                            .toList(),
                                    result instanceof TxnResult.Committed ? next : state);
                });
    }

    private static void compareShortRuns(int count) {
        int violations = 0;
        for (int seed = 0; seed < count; seed++) {
            Run run = new Run(seed, 1 + seed % 7, 1 + seed % 3, seed % 2 == 0, 0.3);
            boolean isValid = hasOrder(run.calls, Map.of());
            assertThat(run.passes()).as("seed %d", seed).isEqualTo(isValid);
            assertThat(run.checker.isUndecided()).isFalse();
            violations += isValid ? 0 : 1;
        }
        assertThat(violations).isBetween(count / 5, count * 4 / 5);
    }

    private static void checkLongRuns(int count) {
        for (int seed = 0; seed < count; seed++) {
            Run correct = new Run(seed, 300, 6, true, 0);
            assertThat(correct.passes()).as("seed %d", seed).isTrue();
            assertThat(correct.checker.isUndecided()).as("seed %d", seed).isFalse();
            assertThat(new Run(seed, 300, 6, true, 0.2).passes())
                    .as("seed %d", seed)
                    .isFalse();
        }
    }

    @Test
    void shortHistoriesGetTheVerdictOfBruteForce() {
        compareShortRuns(600);
    }

    @Test
    void longHistoriesWithManyUnknownResultsAreDecided() {
        checkLongRuns(1);
    }

    @Test
    @Tag("release")
    void bothHoldForManySeeds() {
        compareShortRuns(30_000);
        checkLongRuns(25);
    }
}
