// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.spec.ServiceSpecification.Execution;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.Operation;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Finds the committed entry that explains a wrong result of a service, and the rules that demand the right one. */
record LogFacts(ScriptedRaftGroup group, ServiceSpecification specification) {
    /** The rules of entries that change sessions otherwise than a new command of a client does. */
    private static final Set<String> ABOUT_SESSIONS = Set.of("2B.9", "2B.10", "2B.11");

    /**
     * The rules for a result of {@code member} that one of the {@code usual} rules demands. The result also depends on
     * the state, so the last event that has replaced the state or its sessions adds its rule.
     */
    String[] rules(GroupMember member, String... usual) {
        if (member.installedSnapshot().isPresent()) {
            return new String[] {"2C.6", "2C.5"};
        }
        Optional<String> earlier = member.hasCrashed()
                ? Optional.of("2C.1")
                : Streams.findLast(LongStream.rangeClosed(1, member.appliedIndex())
                        .boxed()
                        .flatMap(index -> group.executions(index).stream())
                        .map(Execution::rule)
                        .filter(ABOUT_SESSIONS::contains));
        return Stream.concat(earlier.stream(), Stream.of(usual))
                .distinct()
                .limit(2)
                .toArray(String[]::new);
    }

    /** The rules for the outcome of {@code request}, whose own entry is applied. */
    String[] rulesOfOutcome(ServiceRequest request) {
        String rule = group.executions(request.index()).get(request.position()).rule();
        if (rule.startsWith("2B")) {
            return rules(request.member(), rule);
        }
        boolean isRepeated = request.command().sequence() != 0
                && group.committed().stream()
                        .limit(request.index() - 1)
                        .anyMatch(entry -> entry.commands().contains(request.command()));
        // a copy is executed only if its original was not recorded
        return isRepeated ? new String[] {"2B.11"} : rules(request.member(), rule, "2A.8");
    }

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
