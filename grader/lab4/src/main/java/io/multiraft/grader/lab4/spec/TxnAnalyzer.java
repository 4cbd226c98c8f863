// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.check.Diagnosis.WrongAction;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.HandledEvent;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.RunAnalyzer;
import io.multiraft.grader.check.shard.ShardTrait;
import io.multiraft.grader.text.Text;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the first request, reply or result of a failed {@link TxnExecution} that contradicts the protocol of the
 * handout. The verdict does not depend on this, and code that shows a protocol of its own gets no diagnosis.
 */
final class TxnAnalyzer implements RunAnalyzer {
    final ParticipantModel participants;
    final CoordinatorModel coordinators;

    /** The first mistake that can lead to each property, and the event in which it was made. */
    private final Map<Property, Text> mistakes = new EnumMap<>(Property.class);

    private final Map<Property, HandledEvent> events = new EnumMap<>(Property.class);

    TxnAnalyzer(ScriptedBuckets buckets, TxnProfile profile) {
        this.participants = new ParticipantModel(buckets, profile, mistakes::putIfAbsent);
        this.coordinators =
                new CoordinatorModel(profile, mistake -> mistakes.putIfAbsent(Property.LINEARIZABILITY, mistake));
    }

    @Override
    public void onEvent(HandledEvent event) {
        mistakes.keySet().forEach(property -> events.putIfAbsent(property, event));
    }

    /** The mistake that can have led to {@code finding}. Other findings than a missing result name their own rules. */
    Optional<Text> mistakeBehind(Finding finding) {
        boolean isSymptom = finding.rules().isEmpty() || finding.facts().has(ShardTrait.NO_OUTCOME);
        return Optional.ofNullable(mistakes.get(finding.property()))
                .filter(any -> isSymptom && !coordinators.usesOtherProtocol());
    }

    @Override
    public Optional<Diagnosis> explain(Finding finding) {
        return mistakeBehind(finding)
                .flatMap(mistake -> Optional.ofNullable(events.get(finding.property()))
                        .map(event -> Diagnosis.of(new WrongAction(event, Action.UNKNOWN, mistake))));
    }
}
