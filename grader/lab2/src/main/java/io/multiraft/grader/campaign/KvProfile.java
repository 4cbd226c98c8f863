// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import io.multiraft.grader.check.raft.RaftTriggerEvents;
import java.util.ArrayList;
import java.util.List;

/** The faults and client behaviour that the random schedules of each step of lab 2 may contain. */
public enum KvProfile {
    /** 2A: clients send each command only once. There are no crashes. */
    SINGLE_ATTEMPT(false, false, false),
    /** 2B: clients retry commands. There are no crashes. */
    RETRIES(true, false, false),
    /** 2C: there are crashes, and logs are compacted. */
    SNAPSHOTS(true, true, false),
    /** 2D: like 2C, but most commands are reads. */
    READS(true, true, true);

    private final boolean hasRetries;
    private final boolean hasCrashes;
    private final boolean isReadHeavy;

    KvProfile(boolean hasRetries, boolean hasCrashes, boolean isReadHeavy) {
        this.hasRetries = hasRetries;
        this.hasCrashes = hasCrashes;
        this.isReadHeavy = isReadHeavy;
    }

    boolean hasRetries() {
        return hasRetries;
    }

    boolean hasCrashes() {
        return hasCrashes;
    }

    boolean isReadHeavy() {
        return isReadHeavy;
    }

    /**
     * RPCs whose messages may be delayed or duplicated. A name that is listed twice is twice as likely to be picked for
     * a fault.
     */
    List<String> methods() {
        List<String> methods = new ArrayList<>(List.of("DoCommand", "DoCommand", "RequestVote", "AppendEntries"));
        if (hasCrashes) {
            methods.add("InstallSnapshot");
        }
        return methods;
    }

    /** The events after which the grader may inject a fault. */
    List<String> faultTriggeringEvents() {
        return hasCrashes ? RaftTriggerEvents.ALL : RaftTriggerEvents.WITHOUT_SNAPSHOTS;
    }
}
