// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * How a system was warmed up for a comparison. Java compiles code while it runs, and systems differ in how long that
 * takes. A fixed time would compare one at its full rate with one that is still getting faster.
 *
 * @param seconds how long the load has run
 * @param levelAfterSeconds the time from which the rate was level; null if it was not within the limit
 * @param firstError the first error of a command in words; null if there was none
 */
public record WarmUp(int seconds, Integer levelAfterSeconds, String firstError) {
    static final int DEFAULT_LIMIT_SECONDS = 180;

    /** The rate is level if the last two periods of this length differ by at most the {@link #TOLERANCE}. */
    private static final int PERIOD_SECONDS = 20;

    private static final double TOLERANCE = 0.05;
    private static final int STEP_SECONDS = 5;

    /** Calls {@code load}, which runs for the given time, until the rate is level, the limit is reached or it fails. */
    static WarmUp run(Duration limit, Function<Duration, LoadReport> load) {
        List<Long> perSecond = new ArrayList<>();
        while (perSecond.size() < limit.toSeconds()) {
            LoadReport step =
                    load.apply(Duration.ofSeconds(Math.min(STEP_SECONDS, limit.toSeconds() - perSecond.size())));
            perSecond.addAll(step.perSecond());
            if (step.firstError() != null) {
                return new WarmUp(perSecond.size(), null, step.firstError());
            } else if (isLevel(perSecond.reversed())) {
                return new WarmUp(perSecond.size(), perSecond.size() - 2 * PERIOD_SECONDS, null);
            }
        }
        return new WarmUp(perSecond.size(), null, null);
    }

    private static boolean isLevel(List<Long> newestFirst) {
        if (newestFirst.size() < 2 * PERIOD_SECONDS) {
            return false;
        }
        long last = sum(newestFirst.subList(0, PERIOD_SECONDS));
        long before = sum(newestFirst.subList(PERIOD_SECONDS, 2 * PERIOD_SECONDS));
        return before > 0 && Math.abs(last - before) <= TOLERANCE * before;
    }

    private static long sum(List<Long> counts) {
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    /** A line for the user about the system with this {@code name}. */
    String describe(String name) {
        if (firstError != null) {
            return name + ": an error has ended the warm-up after " + seconds + " s";
        }
        return levelAfterSeconds == null
                ? name + ": the rate was not level within the warm-up of " + seconds
                        + " s, so the ratios may mislead; raise the limit with --warm-up"
                : name + ": the rate was level after " + levelAfterSeconds + " s of a warm-up of " + seconds + " s";
    }
}
