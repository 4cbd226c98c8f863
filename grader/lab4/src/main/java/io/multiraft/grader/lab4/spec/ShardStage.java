// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

/** The last task of lab 4 that a group has. {@link ShardStageInputs} has the inputs that check its rules. */
public enum ShardStage {
    POLLING(ShardTestProfile.ROUTING),
    FIRST_CONFIG(ShardTestProfile.ROUTING),
    OWNERSHIP(ShardTestProfile.ROUTING),
    KEYS(ShardTestProfile.ROUTING),
    VERSIONS(ShardTestProfile.MIGRATION),
    SENDING(ShardTestProfile.MIGRATION),
    REQUESTING(ShardTestProfile.MIGRATION),
    INSTALLING(ShardTestProfile.MIGRATION),
    STORING(ShardTestProfile.MIGRATION),
    UNASSIGNED(ShardTestProfile.MIGRATION),
    NO_OP(ShardTestProfile.MIGRATION),
    SERVING(ShardTestProfile.AVAILABILITY),
    INDEPENDENT_HANDOVERS(ShardTestProfile.AVAILABILITY),
    DELETING(ShardTestProfile.GARBAGE),
    ASKING_TO_DELETE(ShardTestProfile.GARBAGE);

    private final ShardTestProfile profile;

    ShardStage(ShardTestProfile profile) {
        this.profile = profile;
    }

    ShardTestProfile profile() {
        return profile;
    }

    /** Whether a random step needs no later task. Only for the stages whose checks have random steps. */
    boolean permits(ShardStep step) {
        if (step instanceof ShardStep.Configure change) {
            return has(UNASSIGNED)
                    || change.change() == ShardStep.Change.JOIN
                    || change.change() == ShardStep.Change.MOVE;
        } else if (step instanceof ShardStep.Pull) {
            return has(SENDING);
        }
        boolean bringsChunks = step instanceof ShardStep.Reply
                || step instanceof ShardStep.ReplyToAll
                || step instanceof ShardStep.ElectLaggingServer;
        return has(STORING) || !bringsChunks;
    }

    private boolean has(ShardStage earlier) {
        return compareTo(earlier) >= 0;
    }
}
