// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Limit;
import java.util.Arrays;

/**
 * Time limits for code under test. They are generous, so that results do not depend on the speed of the machine. The
 * grader's own tests shorten them with the system property {@code lab.timeouts}: three numbers of milliseconds,
 * separated by commas.
 *
 * @param eventMillis CPU time of one event
 * @param blockedMillis time during which an event handler may be blocked without using the CPU
 * @param requestMillis CPU time of one {@link RunRequest}, which is up to 50 runs or the shrinking of a schedule
 */
record Timeouts(long eventMillis, long blockedMillis, long requestMillis) {
    private static final String PROPERTY = "lab.timeouts";
    private static final long NO_LIMIT_MILLIS = 1_000_000_000;
    private static final Limit CALL_TIME = new Limit("general.returns", 10, Limit.Unit.SECONDS);
    private static final Timeouts DEFAULT = new Timeouts(CALL_TIME.value() / 1_000, 20_000, 120_000);

    /** Practically no limits: a debugger may pause the code for hours. */
    static final Timeouts NONE = new Timeouts(NO_LIMIT_MILLIS, NO_LIMIT_MILLIS, NO_LIMIT_MILLIS);

    static Timeouts current() {
        String text = System.getProperty(PROPERTY);
        if (text == null) {
            return DEFAULT;
        }
        long[] millis =
                Arrays.stream(text.split(",", -1)).mapToLong(Long::parseLong).toArray();
        return new Timeouts(millis[0], millis[1], millis[2]);
    }

    /**
     * The limits for a worker that counts a whole incarnation of a server as one event. Such an event may take
     * {@code requestMillis}, and the total time is not limited.
     */
    Timeouts forIncarnations() {
        return new Timeouts(requestMillis, blockedMillis, NO_LIMIT_MILLIS);
    }

    /** The JVM option that gives a child process the same timeouts. */
    String jvmOption() {
        return "-D" + PROPERTY + "=" + eventMillis + "," + blockedMillis + "," + requestMillis;
    }
}
