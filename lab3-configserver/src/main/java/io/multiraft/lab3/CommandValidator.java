// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.rpc.Join;
import io.multiraft.config.rpc.Leave;
import io.multiraft.config.rpc.Move;
import java.util.Optional;

/**
 * Checks whether a command is valid. Each {@code check} method returns the reason why the command must be refused, or
 * empty if it is valid. Commands are checked when they are executed, not when they are received, because earlier
 * commands in the log affect the result.
 */
final class CommandValidator {
    private CommandValidator() {}

    /** The reason why this Join must be refused; empty if it is valid. */
    static Optional<String> checkJoin(Config config, Join join) {
        // TODO 3B
        return Optional.empty();
    }

    /** The reason why this Leave must be refused; empty if it is valid. */
    static Optional<String> checkLeave(Config config, Leave leave) {
        // TODO 3B
        return Optional.empty();
    }

    /** The reason why this Move must be refused; empty if it is valid. */
    static Optional<String> checkMove(Config config, Move move) {
        // TODO 3B
        return Optional.empty();
    }
}
