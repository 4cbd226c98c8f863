// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import io.multiraft.config.Config;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.config.CommandRules;

/** What a config server can handle after a task. A {@link ConfigModelTest} lets nothing else happen. */
enum ConfigStage {
    QUERIES,
    /** Also valid Joins and Moves, and a command that is of no kind. */
    JOIN_AND_MOVE,
    /** Also valid Leaves. */
    LEAVE,
    INVALID_LEAVE_AND_MOVE,
    INVALID_JOIN,
    /** Also queries for older versions. */
    OLDER_VERSIONS,
    /** Also restarts and snapshots. */
    RESTARTS;

    ConfigTestProfile profile() {
        return has(OLDER_VERSIONS) ? ConfigTestProfile.HISTORY : ConfigTestProfile.COMMANDS;
    }

    boolean permits(ConfigStep step) {
        return has(RESTARTS) || !(step instanceof ConfigStep.Restart || step instanceof ConfigStep.InstallSnapshot);
    }

    /** Whether the server can execute or refuse {@code command}, which is no query. */
    boolean handles(ConfigCommand command, Config latest) {
        if (has(INVALID_JOIN)) {
            return true;
        }
        boolean isValid = CommandRules.whyInvalid(latest, command).isEmpty();
        return has(
                switch (command.getCommandCase()) {
                    case JOIN -> isValid ? JOIN_AND_MOVE : INVALID_JOIN;
                    case MOVE -> isValid ? JOIN_AND_MOVE : INVALID_LEAVE_AND_MOVE;
                    case LEAVE -> isValid ? LEAVE : INVALID_LEAVE_AND_MOVE;
                    default -> JOIN_AND_MOVE;
                });
    }

    private boolean has(ConfigStage earlier) {
        return compareTo(earlier) >= 0;
    }
}
