// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.campaign.Situation;

/** What the service can handle after a task of lab 2. A {@link ServiceModelTest} lets nothing else happen. */
public enum ServiceStage {
    /** Step 2A: no time passes, and a run ends when an accepted command reaches the gap of the pending requests. */
    PROPOSALS(ServiceTestProfile.OPERATIONS),
    /** Step 2A: commands that are never committed. */
    PENDING(ServiceTestProfile.OPERATIONS),
    /** Step 2A: entries are committed only after all requests have timed out. */
    EXECUTION(ServiceTestProfile.OPERATIONS),
    /** Step 2A, but for a single server. */
    OUTCOMES(ServiceTestProfile.OPERATIONS),
    /** Step 2B, but for copying and dropping sessions. */
    DUPLICATES(ServiceTestProfile.SESSIONS),
    SCOPES(ServiceTestProfile.SESSIONS),
    /** Step 2C, but for compaction and snapshots. */
    RESTARTS(ServiceTestProfile.SNAPSHOTS),
    /** Step 2C, but for snapshots. */
    COMPACTION(ServiceTestProfile.SNAPSHOTS),
    SNAPSHOTS(ServiceTestProfile.SNAPSHOTS),
    READS(ServiceTestProfile.READS);

    private final ServiceTestProfile profile;

    ServiceStage(ServiceTestProfile profile) {
        this.profile = profile;
    }

    ServiceTestProfile profile() {
        return profile;
    }

    /** Whether the checks after the last step need no later task. */
    boolean permitsExamination() {
        return this == OUTCOMES || this == SCOPES || this == SNAPSHOTS || this == READS;
    }

    boolean permits(ServiceStep step) {
        if (step instanceof ServiceStep.Traffic steady) {
            return this != PROPOSALS
                    && this != EXECUTION
                    && steady.traffic().stream().allMatch(this::permits);
        }
        return switch (this) {
            case EXECUTION ->
                step instanceof ServiceStep.Command command
                        ? command.followUps() == 0
                        : !(step instanceof ServiceStep.ManyCommands);
            case PROPOSALS -> step instanceof ServiceStep.Command;
            case PENDING -> step instanceof ServiceStep.Command || step instanceof ServiceStep.Wait;
            case DUPLICATES ->
                !(step instanceof ServiceStep.ChangeScope change)
                        || change.change() == ScopedStore.Change.CLOSE
                        || change.change() == ScopedStore.Change.OPEN;
            case RESTARTS, COMPACTION ->
                !(step instanceof ServiceStep.InstallSnapshot || step instanceof ServiceStep.InstallAndApply);
            default -> true;
        };
    }

    /** Whether all pending requests must time out before {@code step}, because the service cannot complete them otherwise. */
    boolean needsTimeoutsBefore(ServiceStep step) {
        return this == EXECUTION
                && !(step instanceof ServiceStep.Command
                        || step instanceof ServiceStep.Read
                        || step instanceof ServiceStep.Wait);
    }

    Situation restrict(Situation drawn) {
        return switch (this) {
            case PROPOSALS, PENDING, EXECUTION, OUTCOMES -> drawn.with(KvDimensions.SERVERS, 3);
            case RESTARTS -> drawn.with(KvDimensions.LOG, KvDimensions.LogSize.UNLIMITED);
            case COMPACTION -> drawn.with(KvDimensions.SERVERS, 1); // so nobody needs a snapshot
            default -> drawn;
        };
    }
}
