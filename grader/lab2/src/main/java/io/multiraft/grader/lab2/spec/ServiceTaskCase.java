// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.lab2.spec.ServiceStep.Apply;
import io.multiraft.grader.lab2.spec.ServiceStep.Command;
import io.multiraft.grader.lab2.spec.ServiceStep.Commit;
import io.multiraft.grader.lab2.spec.ServiceStep.InternalCommand;
import io.multiraft.grader.lab2.spec.ServiceStep.Receiver;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.lab2.spec.ServiceStep.Wait;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.Operation;
import java.util.List;

/**
 * The cases of a {@link ServiceModelTest} that check the first tasks of step 2A. They need none of the methods that the
 * handout introduces later.
 */
public enum ServiceTaskCase {
    /** Raft rejects all commands. */
    REJECTIONS,
    /** Raft accepts commands, but commits none. */
    TIMEOUTS,
    /** Raft commits commands after their requests have timed out. */
    EXECUTION;

    private static final Pick N2 = new Pick(1);
    private static final Receiver LEADER = new Receiver(/* prefersLeader= */ true, Pick.FIRST);
    private static final Receiver FOLLOWER = new Receiver(/* prefersLeader= */ false, N2);

    List<ServiceStep> steps() {
        Write append = append(Value.UNIQUE);
        return switch (this) {
            case REJECTIONS ->
                List.of(
                        command(FOLLOWER, append),
                        new Apply(N2, 0),
                        command(FOLLOWER, append),
                        new InternalCommand(FOLLOWER, append),
                        command(LEADER, append(Value.ABOVE_RAFT_LIMIT)));
            case TIMEOUTS ->
                List.of(
                        command(LEADER, append),
                        new Wait(1_500),
                        new InternalCommand(LEADER, append),
                        new Wait(1_600),
                        new Wait(6_100));
            case EXECUTION ->
                List.of(
                        command(LEADER, append),
                        new InternalCommand(LEADER, append),
                        new Wait(6_100),
                        new Commit(2, 2),
                        new Apply(N2, 2));
        };
    }

    private static ServiceStep command(Receiver receiver, Write write) {
        return new Command(receiver, /* client= */ Pick.FIRST, /* increment= */ 1, write, /* followUps= */ 0);
    }

    private static Write append(Value value) {
        return new Write(Operation.APPEND, new ServiceStep.Key(Pick.FIRST, /* isTooLong= */ false), value);
    }
}
