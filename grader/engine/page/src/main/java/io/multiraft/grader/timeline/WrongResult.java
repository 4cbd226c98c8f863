// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.timeline.Timeline.Operation;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Finds the command of a client to whose result a finding objects. The page shows it in red, so the finding must name
 * it in some way: it is not enough that a command was the last one.
 */
record WrongResult(Finding finding, ClientOperations operations, List<Timeline.Event> events) {
    private static final Set<Property> ABOUT_RESULTS =
            Set.of(Property.LINEARIZABILITY, Property.EXACTLY_ONCE, Property.HANDOVER);

    /** The read of a finding that is always about the last one. */
    Optional<Operation> lastRead() {
        return finding.facts().has(FindingTrait.ABOUT_LAST_READ)
                ? finding.valuesOf(Argument.Type.KEY).findFirst().flatMap(key -> operations.lastRead(key.toString()))
                : Optional.empty();
    }

    /**
     * For a finding of a check between events.
     *
     * @param eventsByNumber the events that have happened, or whose messages were sent, in an event of the simulation
     * @param isComplete whether all commands of the run were recorded
     */
    Optional<Operation> find(LongFunction<List<Integer>> eventsByNumber, long lastEventNumber, boolean isComplete) {
        if (!ABOUT_RESULTS.contains(finding.property())) {
            return Optional.empty();
        }
        return finding.events().stream()
                .flatMap(number -> eventsByNumber.apply(number).stream())
                .flatMap(this::readsAnsweredIn)
                .findFirst()
                .or(() -> operations
                        .lastCompleted()
                        .filter(last -> hasActualValue(last)
                                || (events.get(last.to()).number == lastEventNumber && isNamed(last))))
                .or(() -> isComplete ? operations.firstImpossibleResult().filter(this::isNamed) : Optional.empty());
    }

    private Stream<Operation> readsAnsweredIn(int event) {
        return operations.operations().stream()
                .filter(each -> each.key() != null && !each.writes() && each.to() != null)
                .filter(each -> Objects.equals(events.get(each.to()).cause, event));
    }

    /** Whether the finding quotes the value of the operation as the one that it has found instead of the right one. */
    private boolean hasActualValue(Operation operation) {
        return operations.hasValueIn(
                finding.facts().arguments().stream()
                        .filter(argument -> argument.name().startsWith("actual"))
                        .toList(),
                operation);
    }

    private boolean isNamed(Operation operation) {
        return operations.isNamedIn(finding.facts().arguments(), operation);
    }
}
