// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

/**
 * One line of a trace.
 *
 * @param timeMicros virtual time in microseconds
 * @param event number of the simulated event during which this happened
 * @param node address of the node; {@code network} or {@code -} if there is none
 * @param kind what happened, in one word
 * @param detail details such as the content of a message
 */
public record TraceRecord(long timeMicros, long event, String node, String kind, String detail) {
    /** Makes the texts printable, because nodes can choose them. */
    public TraceRecord {
        kind = UntrustedText.printable(String.valueOf(kind));
        detail = UntrustedText.printable(detail);
    }
}
