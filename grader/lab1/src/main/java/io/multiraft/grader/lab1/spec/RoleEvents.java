// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab1.spec;

import io.multiraft.grader.spec.ModelBasedTest;
import io.multiraft.grader.text.Text;
import io.multiraft.raft.RaftStatus;
import io.multiraft.raft.Role;
import java.util.List;

/** Adds each change of the role that {@code n1} reports to the events of a test, whether or not the change is right. */
final class RoleEvents {
    /** Such a sentence belongs to the event before it. */
    static final String NEW_ROLE = "raft-spec.new-role";

    private final ModelBasedTest<?> test;
    private Role role = Role.FOLLOWER;
    private long term;

    RoleEvents(ModelBasedTest<?> test) {
        this.test = test;
    }

    /** The restart itself is the event. */
    void onCrash() {
        role = Role.FOLLOWER;
    }

    void observe(RaftStatus status) {
        if (role == Role.LEADER && status.role() == Role.FOLLOWER && status.term() == term) {
            test.record(Text.of("raft-spec.steps-down", term));
        } else if (status.role() != role || (status.term() != term && role != Role.FOLLOWER)) {
            forgetFailedElection();
            test.record(Text.of(NEW_ROLE, JudgedServer.name(status.role()), status.term()));
        }
        role = status.role();
        term = status.term();
    }

    /** Of several elections in a row, the trace has all, and the events only the last. */
    private void forgetFailedElection() {
        List<Text> sentences = test.sentences();
        int last = sentences.size() - 1;
        if (last >= 0 && sentences.get(last).equals(Text.of(NEW_ROLE, JudgedServer.name(Role.CANDIDATE), term))) {
            sentences.remove(last);
        }
    }
}
