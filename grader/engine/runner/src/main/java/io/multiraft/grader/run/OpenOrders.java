// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.sim.OrderSeed;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;

/** If servers disagree, names the lines at which their code has used an order that Java leaves open. */
final class OpenOrders {
    private static final int MAX_PLACES = 3;

    private OpenOrders() {}

    /** {@code failure} must be that of the last run on this thread. */
    static RunOutcome addTo(RunOutcome.FailedInRun failure) {
        List<String> places = OrderSeed.current().places();
        return withPlaces(failure, places.isEmpty() ? Optional.empty() : Optional.of(Text.list(firstOf(places))));
    }

    /** In an isolated grading, only the process that has {@code claimed} an outcome has run the code. */
    static RunOutcome copy(RunOutcome claimed, RunOutcome judged) {
        if (!(claimed instanceof RunOutcome.FailedInRun && judged instanceof RunOutcome.FailedInRun failure)) {
            return judged;
        }
        return withPlaces(
                failure,
                claimed.facts()
                        .partsWith(FindingTrait.OPEN_ORDER)
                        .findFirst()
                        .map(part -> Text.verbatim(part.values().getFirst())));
    }

    private static List<String> firstOf(List<String> places) {
        return places.subList(0, Math.min(MAX_PLACES, places.size()));
    }

    private static RunOutcome withPlaces(RunOutcome.FailedInRun failure, Optional<Text> places) {
        boolean isDisagreement = failure.property() == Property.DETERMINISM
                || failure.consequences().contains(Property.DETERMINISM);
        if (!isDisagreement || places.isEmpty()) {
            return failure;
        }
        Text facts = Text.sentences(failure.facts(), Text.of("run.hash-order", places.get()));
        return new RunOutcome.FailedInRun(
                failure.totals(), failure.property(), failure.consequences(), facts, failure.run());
    }
}
