// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.multiraft.grader.sim.TraceRecord;
import io.multiraft.node.Address;
import io.multiraft.raft.RaftOptions;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VariablesTest {
    private record Box(Object value) {}

    private record Server(long term, Optional<Address> vote, Set<Long> acks, Map<Long, Box> waiters, Box inner) {}

    /** Counts the calls of its methods. */
    private static final class Spy extends AbstractList<Object> {
        int calls;

        @Override
        public Object get(int index) {
            return calls++;
        }

        @Override
        public int size() {
            calls++;
            return 1;
        }
    }

    private static Map<String, String> read(Object root) {
        return Variables.of(List.of(root), type -> type.getNestHost() == VariablesTest.class);
    }

    @Test
    void fieldsAndEntriesHaveRowsInTheOrderOfTheirDeclaration() {
        assertThat(read(new Server(
                        3,
                        Optional.of(new Address("n2")),
                        new TreeSet<>(Set.of(2L, 1L)),
                        Map.of(7L, new Box("x")),
                        new Box(null))))
                .containsExactly(
                        entry("Server.vote", "n2"),
                        entry("Server.acks", "[1, 2]"),
                        entry("Server.waiters", "size=1"),
                        entry("Server.waiters[7]", "Box{value=\"x\"}"),
                        entry("Server.inner.value", "null"));
    }

    private static final class Layer {
        final int bucketCount = 2;
        RaftOptions options = RaftOptions.DEFAULT;
        Vote vote = new Vote(bucketCount, options);
    }

    private record Vote(long term, RaftOptions options) {}

    @Test
    void constantsAreLeftOutButFinalFieldsOfAReplaceableObjectAreNot() {
        Layer layer = new Layer();

        assertThat(read(layer)).containsExactly(entry("Layer.vote.term", Long.toString(layer.vote.term())));
    }

    @Test
    void noCodeUnderTestRunsEvenBehindWrappersAndViews() {
        Spy spy = new Spy();
        TreeSet<Integer> sorted = new TreeSet<>(Comparator.comparing(number -> number + spy.size()));
        sorted.addAll(List.of(1, 2, 3));
        Box box = new Box(List.of(
                spy,
                Collections.unmodifiableList(spy),
                spy.subList(0, 1),
                Optional.of(spy),
                new HashMap<>(Map.of(spy, spy)),
                sorted.headSet(3),
                new AtomicReference<>(spy)));
        spy.calls = 0;
        assertThat(read(box)).containsEntry("Box.value[0]", "Spy{calls=0}");
        assertThat(spy.calls).isZero();
    }

    @Test
    void objectsOfTheGraderShowNeitherTheirFieldsNorTheirClass() {
        assertThat(read(new Box(new TraceRecord(1, 2, "n1", "seed", "secret"))))
                .containsExactly(entry("Box.value", "<Object>"));
        assertThat(Variables.of(List.of(new Box(1)))).isEmpty();
    }

    @Test
    void aVeryLongRunKeepsTheRowsOfItsLastEvents() {
        VariableChanges changes = new VariableChanges();
        List<Timeline.Event> events =
                Stream.generate(Timeline.Event::new).limit(10).toList();
        events.forEach(event ->
                changes.record(event, Map.of("constant", "1", "large", "x".repeat(1 << 20) + events.indexOf(event))));

        assertThat(events.get(0).variables).isEmpty();
        assertThat(events.get(6).variables).containsOnlyKeys("constant", "large");
        assertThat(events.get(9).variables).containsOnlyKeys("large");
    }

    @Test
    void aLongListShowsBothEnds() {
        assertThat(read(new Box(IntStream.range(0, 100).toArray())))
                .containsValue("[0, 1, 2, 3, …, 92, 93, 94, 95, 96, 97, 98, 99] size=100");
    }

    @Test
    void cyclesAndLargeStatesAreCutOff() {
        List<Object> cycle = new ArrayList<>();
        cycle.addAll(Collections.nCopies(1_000, cycle));
        Map<String, String> rows = Variables.of(Collections.nCopies(50, new Box(cycle)), type -> type == Box.class);
        assertThat(rows).hasSize(Variables.MAX_ROWS + 1);
        assertThat(rows.values()).allMatch(text -> text.length() <= Variables.MAX_LENGTH);
    }
}
