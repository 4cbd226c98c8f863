// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Streams;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.Timeline.Operation;
import io.multiraft.kv.rpc.KvCommand;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the events that a finding names, which a page marks however many others it has. A finding names an event by its
 * number, by the entry that it applies, or by the command that it executes or answers.
 *
 * @param eventsByNumber the events that have happened, or whose messages were sent, in an event of the simulation
 */
record NamedEvents(
        List<Lane> lanes, List<Event> events, ClientOperations operations, LongFunction<List<Integer>> eventsByNumber) {
    /** Enough to show that a command has taken effect twice. */
    private static final int MAX_EXECUTIONS = 2;

    /** The run must have ended with {@code finding}, or with its consequence. */
    List<Integer> in(Finding finding) {
        Stream<Integer> wrongResults = operations.operations().stream()
                .filter(operation -> operation.problem() != null)
                .flatMap(wrong -> Stream.ofNullable(wrong.to()));
        return Streams.concat(
                        Stream.ofNullable(events.getLast().cause),
                        wrongResults,
                        numberedIn(finding).stream(),
                        finding.facts().parts().flatMap(part -> applicationOfEntryIn(part).stream()),
                        operations
                                .writesNamedIn(finding.facts().arguments())
                                .flatMap(this::executionsOf)
                                .flatMap(execution ->
                                        Stream.concat(Stream.of(execution), changeOfLeaderAround(execution).stream())))
                .toList();
    }

    /** Of several events with one number, that of a node which the finding names is chosen. */
    List<Integer> numberedIn(Finding finding) {
        return finding.events().stream()
                .flatMap(number -> eventsByNumber.apply(number).stream()
                        .min(Comparator.comparing(
                                index -> !finding.facts().mentions(laneOf(index).name())))
                        .stream())
                .toList();
    }

    /** If {@code part} is a phrase such as "group 1 (g1-2, index 7)": where that server has applied this entry. In
     * the middle of a long run, only the first server of a group that applies it has an event. */
    private Optional<Integer> applicationOfEntryIn(Text part) {
        if (!(part.valueOf("index").orElse(null) instanceof Number index)
                || part.valueOf("group").isEmpty()) {
            return Optional.empty();
        }
        String group = "g" + part.valueOf("group").get();
        return IntStream.range(0, events.size())
                .filter(position -> events.get(position).marks.stream()
                        .anyMatch(mark -> mark.kind() == MarkKind.APPLY
                                && mark.firstIndex() <= index.longValue()
                                && index.longValue() <= mark.lastIndex()))
                .filter(position -> laneOf(position).group().equals(group))
                .boxed()
                .min(Comparator.comparing(
                        position -> !part.mentions(laneOf(position).name())));
    }

    /** Where {@code write} has taken effect; else where it was last applied before its result; else its result. */
    private Stream<Integer> executionsOf(Operation write) {
        KvCommand command = operations.commandOf(write);
        int result = write.to() == null ? write.from() : write.to();
        int nextCall = operations.operations().stream()
                .filter(other -> other.from() > write.from() && command.equals(operations.commandOf(other)))
                .mapToInt(Operation::from)
                .min()
                .orElse(events.size());
        List<Integer> applications = IntStream.range(write.from(), Math.max(result, nextCall))
                .filter(index -> events.get(index).commands.contains(command) && !events.get(index).appliedBefore)
                .boxed()
                .toList();
        List<Integer> effective = applications.stream()
                .filter(index -> events.get(index).writtenKeys.contains(write.key()))
                .limit(MAX_EXECUTIONS)
                .toList();
        return effective.isEmpty()
                ? Stream.of(Streams.findLast(applications.stream().filter(index -> index < result))
                        .orElse(result))
                : effective.stream();
    }

    /** If another server of the group has sent the wrong result: the last election that one of the two has won by then. */
    private Optional<Integer> changeOfLeaderAround(int execution) {
        Integer writer = events.get(execution).lane;
        return operations.operations().stream()
                .filter(operation -> operation.problem() != null && operation.to() != null)
                .flatMap(wrong -> Stream.ofNullable(events.get(wrong.to()).cause))
                .filter(reply -> !writer.equals(events.get(reply).lane)
                        && laneOf(reply).group().equals(laneOf(execution).group()))
                .findFirst()
                .flatMap(reply -> lastElection(List.of(writer, events.get(reply).lane), reply));
    }

    private Optional<Integer> lastElection(List<Integer> servers, int lastEvent) {
        return IntStream.iterate(lastEvent, index -> index >= 0, index -> index - 1)
                .filter(index -> events.get(index).hasMark(MarkKind.LEADER) && servers.contains(events.get(index).lane))
                .boxed()
                .findFirst();
    }

    private Lane laneOf(int index) {
        return lanes.get(events.get(index).lane);
    }
}
