// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.spec.RandomSteps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Counts which kinds of input meet which states while model-based tests run on the reference. With {@code
 * -Dpairs=print}, it prints the counts.
 */
public final class PairTable {
    /** The code on which the tests run. */
    public static final Implementations REFERENCE = TxnSearchTest.REFERENCE;

    private final Table<String, String, Integer> counts = TreeBasedTable.create();

    /** Counts {@code input} for each state that {@code states} maps to true. The others become columns, too. */
    public void add(String input, Map<String, Boolean> states) {
        states.forEach((state, holds) -> counts.row(input).merge(state, holds ? 1 : 0, Integer::sum));
    }

    /** Executes {@code steps}, and passes on each input that their test announces, with its state. */
    public static void run(RandomSteps<?> steps, BiConsumer<Object, Object> onInput) {
        steps.execute(test -> test.setInputListener(onInput), /* onlyReported= */ false);
    }

    /** Executes {@code steps}, and passes on the test with each input that it announces and each delivered message. */
    static <T> void run(RandomSteps<?> steps, Class<T> type, BiConsumer<T, Object> onInput) {
        steps.execute(
                test -> {
                    test.setInputListener((input, state) -> onInput.accept(type.cast(test), input));
                    test.simulation().orElseThrow().addObserver(new Observer() {
                        @Override
                        public void onDeliver(Message message) {
                            onInput.accept(type.cast(test), message);
                        }
                    });
                },
                /* onlyReported= */ false);
    }

    /**
     * Asserts that so many kinds of input have occurred, each in each state.
     *
     * @param excusedCells regular expressions for the cells that may be empty, which are named {@code INPUT / STATE}
     */
    public void assertFull(int kindsOfInput, String... excusedCells) {
        if ("print".equals(System.getProperty("pairs"))) {
            counts.rowMap().forEach((input, row) -> System.out.println(input + ": " + row));
        }
        List<String> emptyCells = new ArrayList<>();
        for (Table.Cell<String, String, Integer> cell : counts.cellSet()) {
            if (cell.getValue() == 0) {
                emptyCells.add(cell.getRowKey() + " / " + cell.getColumnKey());
            }
        }
        emptyCells.removeIf(cell -> Stream.of(excusedCells).anyMatch(cell::matches));
        assertThat(emptyCells).as("inputs that never meet a state").isEmpty();
        assertThat(counts.rowKeySet()).as("kinds of input").hasSize(kindsOfInput);
    }
}
