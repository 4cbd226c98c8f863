// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.Operation;

/** Describes the committed entry that explains a wrong result of a service. */
record LogFacts(ScriptedRaftGroup group, ServiceSpecification specification) {
    /** Says what was committed in the place of the request's entry; empty if nothing was. */
    Text replacementOf(ServiceRequest request) {
        long index = request.index();
        if (request.entry().isEmpty()
                || index > group.committedIndex()
                || group.entry(index) == request.entry().get()) {
            return Text.EMPTY;
        }
        GroupEntry committed = group.entry(index);
        Text content = committed.commands().stream()
                .findFirst()
                .map(ScriptedClients::describe)
                .orElse(Text.of("kv-spec.no-op"));
        return Text.of("kv-spec.entry-replaced", index, request.entry().get().term(), content, committed.term());
    }

    /** Names the last write to {@code key} up to {@code lastIndex} if it is a duplicate; otherwise empty. */
    Text duplicateWrite(ByteString key, long lastIndex) {
        for (long index = lastIndex; index > 0; index--) {
            for (LoggedCommand logged : group.entry(index).commands()) {
                if (logged.command().getKey().equals(key) && logged.command().getOperation() != Operation.GET) {
                    return specification
                                    .duplicate(group.state(index - 1), logged)
                                    .isPresent()
                            ? Text.of("kv-spec.entry-is-duplicate", index, ScriptedClients.describe(logged))
                            : Text.EMPTY;
                }
            }
        }
        return Text.EMPTY;
    }
}
