// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import com.google.common.collect.ImmutableSet;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Diagnosis.WrongAction;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.text.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The wrong actions of a run so far. One of them is reported only if the run fails in a way to which it can lead. */
final class Suspicions {
    private static final int MAX_SUSPICIONS = 2_000;

    /** What a wrong action can lead to. */
    enum Harm {
        STALL(Property.LIVENESS, Property.AVAILABILITY, Property.RPC_BUDGET),
        WRONG_DATA(Property.HANDOVER, Property.LINEARIZABILITY),
        WRONG_SESSIONS(Property.EXACTLY_ONCE),

        GARBAGE(Property.SIZE_BUDGET),
        ANY(Property.values());

        private final ImmutableSet<Property> properties;

        Harm(Property... properties) {
            this.properties = ImmutableSet.copyOf(properties);
        }

        boolean fits(Finding finding) {
            // some tests wait for a deletion, and report a lack of progress
            return properties.contains(
                    finding.facts().has(ShardTrait.UNDELETED_COPY) ? Property.SIZE_BUDGET : finding.property());
        }
    }

    /** {@code isConfirmed} is asked at the end of the run, because later events can show that no harm was done. */
    record Suspicion(WrongAction action, int bucket, Harm harm, Predicate<Finding> isConfirmed) {}

    private final Map<Text, Suspicion> byFacts = new LinkedHashMap<>();
    private HandledEvent event;

    /** The following suspicions are about this event. */
    void begin(HandledEvent next) {
        event = next;
    }

    void add(int bucket, Harm harm, Action action, Text facts) {
        add(bucket, harm, action, facts, finding -> true);
    }

    void add(int bucket, Harm harm, Action action, Text facts, Predicate<Finding> isConfirmed) {
        if (byFacts.size() < MAX_SUSPICIONS) {
            byFacts.putIfAbsent(facts, new Suspicion(new WrongAction(event, action, facts), bucket, harm, isConfirmed));
        }
    }

    /** The earliest one that can lead to {@code finding}. If the finding has {@code buckets}, it is about one of them. */
    Optional<Suspicion> firstFor(Finding finding, List<Integer> buckets) {
        return byFacts.values().stream()
                .filter(each -> buckets.isEmpty() || buckets.contains(each.bucket))
                .filter(each -> each.harm.fits(finding) && each.isConfirmed.test(finding))
                .findFirst();
    }
}
