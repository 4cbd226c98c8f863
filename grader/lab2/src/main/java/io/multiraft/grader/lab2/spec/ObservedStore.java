// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.lab2.harness.StoreWrapper;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Records how the service of one member uses its application, so that a wrong result can be traced to a rule. It ignores
 * Gets, because the test itself sends them to inspect the state.
 */
final class ObservedStore extends StoreWrapper {
    private final GroupMember member;
    private final Consumer<Text> onEvent;
    private final List<KvCommand> writes = new ArrayList<>();
    private boolean findsSessionsOnArrival;
    private Text unrecorded = Text.EMPTY;

    ObservedStore(Application<KvCommand> application, GroupMember member, Consumer<Text> onEvent) {
        super(application);
        this.member = member;
        this.onEvent = onEvent;
    }

    @Override
    public long sessionScope(KvCommand command) {
        findsSessionsOnArrival |= member.proposals().isReceiving();
        return super.sessionScope(command);
    }

    @Override
    public ExecutionResult execute(KvCommand command, State state) {
        ExecutionResult result = super.execute(command, state);
        if (command.getOperation() == Operation.GET) {
            return result;
        }
        writes.add(command);
        if (result != null && !result.isRecorded()) {
            onEvent.accept(Text.of("kv-spec.not-recorded", member.appliedIndex()));
            if (!ScopedStore.WRONG_GROUP.equals(result.reply())) {
                unrecorded = Text.of("kv-spec.store-does-not-record", command.getOperation());
            }
        }
        return result;
    }

    /** The writes that the service has executed since its start. */
    List<KvCommand> writes() {
        return writes;
    }

    /** Whether the service has asked for the scope of a request that was just arriving. */
    boolean findsSessionsOnArrival() {
        return findsSessionsOnArrival;
    }

    /** Names the last write whose result the store under test has not let the service record; empty if there is none. */
    Text unrecorded() {
        return unrecorded;
    }
}
