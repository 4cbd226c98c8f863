// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

/**
 * A task of the handout of lab 4 that can be tested before its step is complete. Its test calls no method of a later
 * task.
 */
public enum ShardTask {
    PROPOSE_CONFIG(ShardTestProfile.ROUTING),
    ADOPT_CONFIG(ShardTestProfile.ROUTING),
    REJECT_COMMANDS(ShardTestProfile.ROUTING),
    ADOPT_EVERY_VERSION(ShardTestProfile.MIGRATION),
    SEND_CHUNKS(ShardTestProfile.MIGRATION),
    REQUEST_CHUNKS(ShardTestProfile.MIGRATION),
    FOLLOW_CHUNKS(ShardTestProfile.MIGRATION),
    DELETE_COPY(ShardTestProfile.GARBAGE);

    private final ShardTestProfile profile;

    ShardTask(ShardTestProfile profile) {
        this.profile = profile;
    }

    ShardTestProfile profile() {
        return profile;
    }
}
