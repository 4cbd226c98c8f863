// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.grader.cluster.ServerTimeouts;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import picocli.CommandLine.Option;

/** Chooses the timeouts of the servers of this process. */
public final class ElectionTimeoutOption {
    private static final String NAME = "--election-timeout";

    @Option(names = NAME, paramLabel = "MILLIS")
    private Integer millis;

    /** The chosen timeouts, or {@code otherwise} without the option. */
    public ServerTimeouts orElse(ServerTimeouts otherwise) {
        if (millis == null) {
            return otherwise;
        }
        long min = ServerTimeouts.SHORT.election().toMillis();
        long max = ServerTimeouts.LONGEST.election().toMillis();
        if (millis < min || millis > max) {
            throw new IllegalArgumentException(Text.format("usage.out-of-range", NAME, min, max, millis));
        }
        return new ServerTimeouts(Duration.ofMillis(millis));
    }
}
