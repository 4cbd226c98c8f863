// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.campaign;

import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.check.raft.RaftTriggerEvents;
import io.multiraft.grader.lab2.spec.KvDimensions;
import java.util.ArrayList;
import java.util.List;

/** The faults and client behaviour that the random schedules of each step of lab 2 may contain. */
public enum KvProfile {
    /** 2A: clients send each command only once. There are no crashes. */
    SINGLE_ATTEMPT,
    /** 2B: clients retry commands. There are no crashes. */
    RETRIES,
    /** 2C: there are crashes, and logs are compacted. */
    SNAPSHOTS,
    /** 2D: like 2C, but most commands are reads. */
    READS;

    /**
     * What the runs of this profile draw from. Real servers send heartbeats, so very long waits would be costly, like
     * very long values.
     */
    public Dimensions dimensions() {
        return KvDimensions.ALL
                .only(KvDimensions.CLIENT_RESTARTS, restarts -> !restarts || hasRetries())
                .only(KvDimensions.VALUE_BYTES, bytes -> bytes <= 256)
                .only(KvDimensions.LOG, size -> (size == KvDimensions.LogSize.UNLIMITED) != hasCrashes())
                .only(KvDimensions.IDLE_SECONDS, seconds -> seconds <= 70)
                .only(KvDimensions.SCOPES, several -> !several)
                .within(256);
    }

    boolean hasRetries() {
        return this != SINGLE_ATTEMPT;
    }

    boolean hasCrashes() {
        return this == SNAPSHOTS || this == READS;
    }

    boolean isReadHeavy() {
        return this == READS;
    }

    /**
     * RPCs whose messages may be delayed or duplicated. A name that is listed twice is twice as likely to be picked for
     * a fault.
     */
    List<String> methods() {
        List<String> methods = new ArrayList<>(List.of("DoCommand", "DoCommand", "RequestVote", "AppendEntries"));
        if (hasCrashes()) {
            methods.add("InstallSnapshot");
        }
        return methods;
    }

    /** The events after which the grader may inject a fault. */
    List<String> faultTriggeringEvents() {
        return hasCrashes() ? RaftTriggerEvents.ALL : RaftTriggerEvents.WITHOUT_SNAPSHOTS;
    }
}
