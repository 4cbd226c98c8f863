// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.runfile.Harm;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The first violation of a run, and the harms that it has caused. */
final class Findings {
    static final String LEADERS = "leaders";

    private final Map<Harm, Text> harms = new EnumMap<>(Harm.class);
    private final Map<Harm, Set<String>> parts = new EnumMap<>(Harm.class);
    private Optional<Violation> violation = Optional.empty();

    Optional<Violation> violation() {
        return violation;
    }

    Optional<Text> factsOf(Harm harm) {
        return Optional.ofNullable(harms.get(harm));
    }

    /**
     * Names a part of the picture.
     *
     * @param node a node, or {@link #LEADERS}
     * @param id {@code role}, {@code entry:3}, {@code bucket:1}, the latest {@code result}, the id of a fact,
     *     or {@code key:1:k} for a key of bucket 1 that is shown even if it is missing
     */
    static String part(Object node, String id) {
        return node + " " + id;
    }

    Set<String> partsOf(Harm harm) {
        return parts.getOrDefault(harm, Set.of());
    }

    /** Each harm violates a property, which the oracles have usually reported before. */
    void add(Harm harm, Property property, Text facts, List<String> harmedParts) {
        parts.putIfAbsent(harm, Set.copyOf(harmedParts));
        harms.putIfAbsent(harm, facts);
        violation = violation.or(() -> Optional.of(new Violation(property, facts)));
    }

    /** Runs a check, and notes what it throws. Returns whether it has passed. */
    boolean passes(Runnable check) {
        try {
            check.run();
            return true;
        } catch (Violation found) {
            violation = violation.or(() -> Optional.of(found));
            return false;
        }
    }

    /** Lets the event of the first violation run to its end. From then on, {@code oracle} sees nothing. */
    Observer deferring(Observer oracle) {
        return new Observer() {
            private void check(Runnable observation) {
                if (violation.isEmpty()) {
                    passes(observation);
                }
            }

            @Override
            public void onBoot(SimNode node) {
                check(() -> oracle.onBoot(node));
            }

            @Override
            public void onCrash(SimNode node) {
                check(() -> oracle.onCrash(node));
            }

            @Override
            public void onSend(Message message) {
                check(() -> oracle.onSend(message));
            }

            @Override
            public void onDeliver(Message message) {
                check(() -> oracle.onDeliver(message));
            }

            @Override
            public void onEffect(SimNode node, NodeEffect effect) {
                check(() -> oracle.onEffect(node, effect));
            }

            @Override
            public void afterDurabilityBarrier(SimNode node) {
                check(() -> oracle.afterDurabilityBarrier(node));
            }
        };
    }
}
