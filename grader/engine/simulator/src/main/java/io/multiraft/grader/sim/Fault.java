// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.ArrayList;
import java.util.List;

/**
 * A fault: an effect that begins at a given time, and is healed after a given duration.
 *
 * @param atMicros virtual time at which the fault begins, in microseconds. Inside an {@link Effect.When}, it is counted
 *     from the moment at which the event was announced
 * @param forMicros duration in microseconds of virtual time
 */
public record Fault(long atMicros, long forMicros, Effect effect) {
    /** One millisecond. All times are in microseconds. */
    private static final long MS = 1_000;

    /** A copy of this fault with another effect. */
    public Fault withEffect(Effect other) {
        return new Fault(atMicros, forMicros, other);
    }

    /** Returns variants of this fault with one simplification each. Some of them may be equal to this fault. */
    public List<Fault> simplerVariants() {
        List<Fault> variants = new ArrayList<>();
        effect.simplerVariants().forEach(simpler -> variants.add(withEffect(simpler)));
        variants.add(new Fault(roundDown(atMicros), forMicros, effect));
        variants.add(new Fault(atMicros, Math.max(1, roundDown(forMicros)), effect));
        return variants;
    }

    /** Rounds down to a multiple of 100 ms, or of 10 ms if the time is shorter than 100 ms. */
    private static long roundDown(long micros) {
        long unit = micros >= 100 * MS ? 100 * MS : 10 * MS;
        return micros / unit * unit;
    }
}
