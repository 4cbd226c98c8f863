// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.spec.ServiceSpecification.Execution;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a Raft group has committed, and what this means for the service. The members exchange no messages: the test
 * decides which member becomes the leader, which entries are committed, and when each member applies them. Everything
 * that happens could happen with a correct Raft.
 */
final class ScriptedRaftGroup {
    private final ServiceSpecification specification;

    /** A member that does not run the service under test, but can become the leader. */
    private final Address otherMember;

    private final List<GroupEntry> committed = new ArrayList<>();
    private final List<List<Execution>> executions = new ArrayList<>();
    private final List<ServiceState> states = new ArrayList<>(List.of(ServiceState.EMPTY));
    private long term;
    private Optional<Address> leader = Optional.empty();

    ScriptedRaftGroup(ServiceSpecification specification, Address otherMember, long term) {
        this.term = term;
        this.specification = specification;
        this.otherMember = otherMember;
    }

    /** The latest term that has begun. */
    long term() {
        return term;
    }

    /** The leader of the latest term. Earlier leaders may not know yet that they have been deposed. */
    Optional<Address> leader() {
        return leader;
    }

    /** Begins the next term. */
    void beginTerm(Optional<Address> newLeader) {
        term++;
        leader = newLeader;
    }

    /** Lets the member without a service become the leader and commit a no-op. */
    void electOtherMember() {
        beginTerm(Optional.of(otherMember));
        commit(List.of(GroupEntry.noOp(term)));
    }

    /** Commits the next entries. */
    void commit(List<GroupEntry> entries) {
        for (GroupEntry entry : entries) {
            ServiceState state = state(committedIndex());
            List<Execution> results = new ArrayList<>();
            for (LoggedCommand command : entry.commands()) {
                Execution execution = specification.apply(state, command);
                state = execution.next();
                results.add(execution);
            }
            committed.add(entry);
            executions.add(results);
            states.add(state);
        }
    }

    long committedIndex() {
        return committed.size();
    }

    List<GroupEntry> committed() {
        return committed;
    }

    GroupEntry entry(long index) {
        return committed.get((int) index - 1);
    }

    /** What the commands in the committed entry at {@code index} do. */
    List<Execution> executions(long index) {
        return executions.get((int) index - 1);
    }

    /** The state after the committed entry at {@code index}. */
    ServiceState state(long index) {
        return states.get((int) index);
    }

    /** The writes that a service must execute when it applies the entries up to {@code lastIndex}. */
    List<KvCommand> writes(long lastIndex) {
        List<KvCommand> writes = new ArrayList<>();
        for (long index = 1; index <= lastIndex; index++) {
            Streams.forEachPair(entry(index).commands().stream(), executions(index).stream(), (logged, execution) -> {
                if (!execution.isDuplicate() && logged.command().getOperation() != Operation.GET) {
                    writes.add(logged.command());
                }
            });
        }
        return writes;
    }

    /** Says what was committed in the place of the request's entry; empty if nothing was. */
    Text replacementOf(ServiceRequest request) {
        long index = request.index();
        if (request.entry().isEmpty()
                || index > committedIndex()
                || entry(index) == request.entry().get()) {
            return Text.EMPTY;
        }
        GroupEntry committed = entry(index);
        Text content = committed.commands().stream()
                .findFirst()
                .map(ScriptedClients::describe)
                .orElse(Text.of("kv-spec.no-op"));
        return Text.of("kv-spec.entry-replaced", index, request.entry().get().term(), content, committed.term());
    }

    /** Names the last write to {@code key} up to {@code lastIndex} if it is a duplicate; otherwise empty. */
    Text duplicateWrite(ByteString key, long lastIndex) {
        for (long index = lastIndex; index > 0; index--) {
            for (LoggedCommand logged : entry(index).commands()) {
                if (logged.command().getKey().equals(key) && logged.command().getOperation() != Operation.GET) {
                    return specification.duplicate(state(index - 1), logged).isPresent()
                            ? Text.of("kv-spec.entry-is-duplicate", index, ScriptedClients.describe(logged))
                            : Text.EMPTY;
                }
            }
        }
        return Text.EMPTY;
    }
}
