// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.check.history.Operation;

/**
 * A command that a finding is about. The times are virtual, in microseconds.
 *
 * @param client the number in the client's address
 * @param returnMicros {@link Operation#PENDING} if the command has no result
 */
public record ClientCommand(int client, long callMicros, long returnMicros) {

    /** The time of the result, or else that of the call. */
    public long endMicros() {
        return returnMicros == Operation.PENDING ? callMicros : returnMicros;
    }
}
