// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import java.time.Duration;
import java.util.Locale;

/**
 * A number that a handout states for a rule. Keep each one in a static field: a test of the project finds these fields, and
 * compares them with the handouts.
 *
 * @param rule for example {@code 4A.18}
 * @param amount the number as the handout writes it, in the given {@code unit}
 */
public record Limit(String rule, long amount, Unit unit) {
    /** What a limit counts. */
    public enum Unit {
        /** Messages, entries or bytes, or a factor in a formula. */
        COUNT("", 1),
        KIB(" KiB", 1 << 10),
        MIB(" MiB", 1 << 20),
        MILLIS(" ms", 1_000),
        SECONDS(" s", 1_000_000);

        private final String symbol;
        private final long factor;

        Unit(String symbol, long factor) {
            this.symbol = symbol;
            this.factor = factor;
        }
    }

    /** A limit without a unit. */
    public Limit(String rule, long amount) {
        this(rule, amount, Unit.COUNT);
    }

    /** The limit as a count, in bytes or in microseconds. */
    public long value() {
        return amount * unit.factor;
    }

    /** A limit of time as a duration. */
    public Duration duration() {
        return Duration.ofNanos(value() * 1_000);
    }

    /** The limit as the English handout writes it, such as {@code 4,000} or {@code 20 ms}. */
    public String stated() {
        return String.format(Locale.ROOT, "%,d%s", amount, unit.symbol);
    }

    /**
     * Whether {@code measured} is at most the {@link #value}. The report of a step that has passed shows the highest one.
     *
     * @param what the key of a message without parameters that says what was measured, such as "queries in 5 s"
     */
    public boolean admits(String what, long measured) {
        return admits(what, measured, value());
    }

    /** The same for a limit that is part of a formula, whose result is {@code allowed}. */
    public boolean admits(String what, long measured, long allowed) {
        if (measured <= allowed) {
            Costs.record(new Cost(rule, what, measured, allowed, unit == Unit.MILLIS || unit == Unit.SECONDS));
        }
        return measured <= allowed;
    }
}
