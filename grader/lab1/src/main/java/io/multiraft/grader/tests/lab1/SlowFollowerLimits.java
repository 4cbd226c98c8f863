// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab1;

import static io.multiraft.grader.check.raft.RaftLimits.timeOf;

import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import java.time.Duration;

/** What a leader may send to a follower that is slow or silent, while it gets many commands. */
final class SlowFollowerLimits {
    private static final Limit COMMANDS = new Limit("1B.16", 200);
    private static final Limit COMMAND_BYTES = new Limit("1B.16", 1_000);
    private static final Limit SILENCE = new Limit("1B.16", 5, Limit.Unit.SECONDS);
    private static final Limit BYTES_TO_SLOW = new Limit("1B.16", 1_000_000);
    private static final Limit REQUESTS_TO_SILENT = new Limit("1B.16", 450);
    private static final Limit ENTRIES_TO_SILENT = new Limit("1B.16", 64, Limit.Unit.KIB);

    /** What a request may contain besides its entries. */
    private static final long HEADER_BYTES = 100;

    private SlowFollowerLimits() {}

    static int commands() {
        return (int) COMMANDS.value();
    }

    static int commandBytes() {
        return (int) COMMAND_BYTES.value();
    }

    /** For how long a follower stays silent after the commands. */
    static Duration silence() {
        return timeOf(SILENCE);
    }

    static void checkSlowFollower(String follower, long bytes) {
        Violation.require(
                BYTES_TO_SLOW.admits("lab1.cost.slow-follower", bytes),
                Property.SIZE_BUDGET,
                () -> Text.of("raft-tests.bytes-to-slow-follower", follower, bytes, BYTES_TO_SLOW.value()));
    }

    static void checkSilentFollower(String follower, long requests, long bytes) {
        Violation.require(
                REQUESTS_TO_SILENT.admits("lab1.cost.silent-requests", requests),
                Property.RPC_BUDGET,
                () -> Text.of(
                        "raft-tests.requests-to-silent-follower", follower, REQUESTS_TO_SILENT.value(), requests));
        checkEntriesToSilentFollower(follower, requests, bytes);
    }

    static void checkEntriesToSilentFollower(String follower, long requests, long bytes) {
        Violation.require(
                ENTRIES_TO_SILENT.admits("lab1.cost.silent-entries", Math.max(0, bytes - requests * HEADER_BYTES)),
                Property.SIZE_BUDGET,
                () -> Text.of(
                        "raft-tests.bytes-to-silent-follower", follower, ENTRIES_TO_SILENT.amount(), bytes, requests));
    }
}
