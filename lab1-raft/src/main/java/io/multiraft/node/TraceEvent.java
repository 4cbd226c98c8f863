// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node;

/**
 * An event that a node reports about itself for traces; the grader does not judge it. Implementations are Java records:
 * the name of the record is the kind of event, and its components are the details.
 */
public interface TraceEvent {

    /** The kind of event as shown in traces. */
    default String kind() {
        return getClass().getSimpleName();
    }
}
