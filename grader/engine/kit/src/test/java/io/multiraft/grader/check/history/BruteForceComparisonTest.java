// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.history.KvModel.Input;
import io.multiraft.grader.check.history.KvModel.Kind;
import io.multiraft.grader.check.history.KvModel.Output;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.statistics.Statistics;

/** Compares the results of {@link LinearizabilityChecker} with those of {@link BruteForce}. */
class BruteForceComparisonTest {
    private static final long MAX_STEPS = 1_000_000;

    /** How an operation ends, if it does. */
    private enum Outcome {
        CORRECT,
        ARBITRARY_OUTPUT,
        UNKNOWN_OUTPUT,
        REFUSED,
        NO_RETURN_WITH_EFFECT,
        NO_RETURN_WITHOUT_EFFECT
    }

    /** An event of a random history: the client calls an operation, or its current operation ends. */
    private record ClientEvent(int client, Kind kind, int key, String value, Outcome outcome) {}

    @Provide
    Arbitrary<List<ClientEvent>> events() {
        return events(2);
    }

    @Provide
    Arbitrary<List<ClientEvent>> eventsOfOneKey() {
        return events(1);
    }

    private static Arbitrary<List<ClientEvent>> events(int keys) {
        return Combinators.combine(
                        Arbitraries.integers().between(0, 3),
                        Arbitraries.of(Kind.GET, Kind.GET, Kind.PUT, Kind.APPEND, Kind.APPEND, Kind.DELETE),
                        Arbitraries.integers().between(0, keys - 1),
                        Arbitraries.of("", "a", "a", "b", "ab"),
                        Arbitraries.frequencyOf(
                                Tuple.of(10, Arbitraries.just(Outcome.CORRECT)),
                                Tuple.of(4, Arbitraries.just(Outcome.ARBITRARY_OUTPUT)),
                                Tuple.of(1, Arbitraries.just(Outcome.UNKNOWN_OUTPUT)),
                                Tuple.of(1, Arbitraries.just(Outcome.REFUSED)),
                                Tuple.of(3, Arbitraries.just(Outcome.NO_RETURN_WITH_EFFECT)),
                                Tuple.of(2, Arbitraries.just(Outcome.NO_RETURN_WITHOUT_EFFECT))))
                .as(ClientEvent::new)
                .list()
                .ofMinSize(8)
                .ofMaxSize(17);
    }

    /** A store in which each operation takes effect at its return event. Records the history that clients observe. */
    private static final class Store {

        private final KvModel model;
        private final History<Input, Output> history = new History<>();
        private final int[] pendingIndexByClient = {-1, -1, -1, -1};
        /** The id of each client in the history. A client gets a new id after an operation that never returns. */
        private final int[] clientIds = {0, 1, 2, 3};

        private final Map<String, Optional<Rope>> values = new HashMap<>();

        Store(KvModel model) {
            this.model = model;
        }

        History<Input, Output> run(List<ClientEvent> events) {
            for (ClientEvent event : events) {
                if (pendingIndexByClient[event.client()] < 0) {
                    boolean hasValue = event.kind() == Kind.PUT || event.kind() == Kind.APPEND;
                    Input input = new Input(event.kind(), "k" + event.key(), hasValue ? event.value() : "");
                    pendingIndexByClient[event.client()] = history.recordCall(clientIds[event.client()], input, 0);
                } else {
                    finishOperation(event);
                    pendingIndexByClient[event.client()] = -1;
                }
            }
            return history;
        }

        private void finishOperation(ClientEvent event) {
            int operation = pendingIndexByClient[event.client()];
            Input input = history.operations().get(operation).input();
            boolean hasEffect =
                    event.outcome() != Outcome.REFUSED && event.outcome() != Outcome.NO_RETURN_WITHOUT_EFFECT;
            Output correct = HistoryGenerator.execute(input, hasEffect ? values : new HashMap<>(values), model);
            switch (event.outcome()) {
                case CORRECT -> history.recordReturn(operation, Optional.of(correct), 1);
                case ARBITRARY_OUTPUT ->
                    history.recordReturn(operation, Optional.of(arbitraryOutput(input.kind(), event.value())), 1);
                case UNKNOWN_OUTPUT -> history.recordReturn(operation, Optional.empty(), 1);
                case REFUSED -> history.recordReturn(operation, Optional.of(new KvModel.Refused("too large")), 1);
                case NO_RETURN_WITH_EFFECT, NO_RETURN_WITHOUT_EFFECT -> clientIds[event.client()] += 4;
            }
        }

        private static Output arbitraryOutput(Kind kind, String value) {
            return switch (kind) {
                case GET -> value.isEmpty() ? new KvModel.NoSuchKey() : new KvModel.Found(value + value);
                case PUT, APPEND -> new KvModel.Done();
                case DELETE -> value.length() > 1 ? new KvModel.Done() : new KvModel.NoSuchKey();
            };
        }
    }

    @Property(tries = 6_000, seed = "20261124")
    void verdictsAreTheSameIfNoKeyExistsInitially(@ForAll("events") List<ClientEvent> events) {
        assertSameVerdict(new KvModel(), events);
    }

    @Property(tries = 6_000, seed = "20261126")
    void verdictsAreTheSameIfAllKeysExistInitially(@ForAll("eventsOfOneKey") List<ClientEvent> events) {
        assertSameVerdict(new KvModel(Optional.of("")), events);
    }

    private static void assertSameVerdict(KvModel model, List<ClientEvent> events) {
        assertSameVerdict(model, new Store(model).run(events).operations());
    }

    private static <S, I, O> void assertSameVerdict(Model<S, I, O> model, List<Operation<I, O>> history) {
        boolean isLinearizable = BruteForce.isLinearizable(model, history);
        for (Pruning pruning : Pruning.values()) {
            Verdict<I, O> verdict = LinearizabilityChecker.check(model, history, MAX_STEPS, pruning);
            if (isLinearizable) {
                assertThat(verdict).as("%s", pruning).isInstanceOf(Verdict.Linearizable.class);
            } else {
                assertThat(verdict).as("%s", pruning).isInstanceOf(Verdict.NotLinearizable.class);
                assertDetailsMatchBruteForce((Verdict.NotLinearizable<I, O>) verdict, model);
            }
        }
        Statistics.label("verdict").collect(isLinearizable).coverage(checker -> {
            checker.check(true).percentage(share -> share > 30);
            checker.check(false).percentage(share -> share > 15);
        });
    }

    private static <S, I, O> void assertDetailsMatchBruteForce(
            Verdict.NotLinearizable<I, O> violation, Model<S, I, O> model) {
        Operation<I, O> offending = BruteForce.findOffendingOperation(model, violation.operations());
        assertThat(violation.offendingOperation()).isEqualTo(offending);
        Set<String> possibleStates = BruteForce.possibleStates(model, violation.operations(), offending).stream()
                .map(model::describe)
                .collect(Collectors.toSet());
        assertThat(violation.details().isExhaustive())
                .isEqualTo(possibleStates.size() < PossibleStatesSearch.MAX_STATES);
        assertThat(violation.details().states())
                .map(Object::toString)
                .isSubsetOf(possibleStates)
                .hasSize(Math.min(possibleStates.size(), PossibleStatesSearch.MAX_STATES));
        S state = model.initial();
        for (Operation<I, O> each : violation.longestLinearization()) {
            state = model.step(state, each.input(), each.output()).orElseThrow();
        }
        assertThat(violation.longestLinearization())
                .containsAll(violation.operations().stream()
                        .filter(each -> each.returnIndex() < offending.returnIndex())
                        .toList())
                .doesNotContain(offending);
    }

    @Provide
    Arbitrary<List<Integer>> numbers() {
        return Arbitraries.integers()
                .between(0, 4 * 3 * 3 * 3 * 5 - 1)
                .list()
                .ofMinSize(8)
                .ofMaxSize(17);
    }

    /** Each number encodes an event: the client, the operation and its outcome. */
    @Property(tries = 6_000, seed = "20261127")
    void verdictsAreTheSameForRegisters(@ForAll("numbers") List<Integer> numbers) {
        RegisterModel model = new RegisterModel();
        History<RegisterModel.Input, RegisterModel.Output> history = new History<>();
        int[] pendingIndexByClient = {-1, -1, -1, -1};
        Optional<Long> state = Optional.empty();
        for (int number : numbers) {
            int client = number % 4;
            long value = number / 4 % 3;
            long secondValue = number / 12 % 3; // new value of a compare-and-set, or arbitrary output of a read
            if (pendingIndexByClient[client] < 0) {
                RegisterModel.Input input = switch (number / 36 % 3) {
                    case 0 -> new RegisterModel.Read();
                    case 1 -> new RegisterModel.Write(value);
                    default -> new RegisterModel.CompareAndSet(value, secondValue);
                };
                pendingIndexByClient[client] = history.recordCall(client, input, 0);
                continue;
            }
            RegisterModel.Input input =
                    history.operations().get(pendingIndexByClient[client]).input();
            int outcome = number / 108; // 0: no return, 1: unknown output, 2 and 3: correct, 4: arbitrary output
            Optional<Long> next = model.step(state, input, Optional.empty()).orElseThrow();
            boolean success = !(input instanceof RegisterModel.CompareAndSet cas)
                    || (state.equals(Optional.of(cas.expected())) ^ (outcome == 4));
            Optional<Long> read = outcome == 4 ? Optional.of(secondValue) : state;
            Optional<Long> readValue = input instanceof RegisterModel.Read ? read : Optional.empty();
            if (outcome > 0) {
                history.recordReturn(
                        pendingIndexByClient[client],
                        outcome == 1 ? Optional.empty() : Optional.of(new RegisterModel.Output(readValue, success)),
                        1);
            }
            state = outcome > 0 || value > 0 ? next : state;
            pendingIndexByClient[client] = -1;
        }
        assertSameVerdict(model, history.operations());
    }
}
