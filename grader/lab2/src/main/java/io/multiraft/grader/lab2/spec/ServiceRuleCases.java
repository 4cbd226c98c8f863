// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.lab2.spec.ServiceCases.APPEND;
import static io.multiraft.grader.lab2.spec.ServiceCases.BY_LOG;
import static io.multiraft.grader.lab2.spec.ServiceCases.BY_SNAPSHOT;
import static io.multiraft.grader.lab2.spec.ServiceCases.CLIENT;
import static io.multiraft.grader.lab2.spec.ServiceCases.COMMIT;
import static io.multiraft.grader.lab2.spec.ServiceCases.COMMIT_ONLY;
import static io.multiraft.grader.lab2.spec.ServiceCases.CONFIRM;
import static io.multiraft.grader.lab2.spec.ServiceCases.DELETE;
import static io.multiraft.grader.lab2.spec.ServiceCases.DUPLICATE;
import static io.multiraft.grader.lab2.spec.ServiceCases.ELECT_N1;
import static io.multiraft.grader.lab2.spec.ServiceCases.ELECT_N2;
import static io.multiraft.grader.lab2.spec.ServiceCases.FILL;
import static io.multiraft.grader.lab2.spec.ServiceCases.GET;
import static io.multiraft.grader.lab2.spec.ServiceCases.INTERNAL;
import static io.multiraft.grader.lab2.spec.ServiceCases.KEY;
import static io.multiraft.grader.lab2.spec.ServiceCases.LEADER;
import static io.multiraft.grader.lab2.spec.ServiceCases.N2_APPLIES;
import static io.multiraft.grader.lab2.spec.ServiceCases.OLDER;
import static io.multiraft.grader.lab2.spec.ServiceCases.OTHER_CLIENT;
import static io.multiraft.grader.lab2.spec.ServiceCases.OTHER_PUT;
import static io.multiraft.grader.lab2.spec.ServiceCases.PUT;
import static io.multiraft.grader.lab2.spec.ServiceCases.RESTART;
import static io.multiraft.grader.lab2.spec.ServiceCases.TIMEOUT;
import static io.multiraft.grader.lab2.spec.ServiceCases.change;
import static io.multiraft.grader.lab2.spec.ServiceCases.command;
import static io.multiraft.grader.lab2.spec.ServiceCases.eachCommitted;

import io.multiraft.grader.lab2.spec.ScopedStore.Change;
import io.multiraft.grader.lab2.spec.ServiceStep.Command;
import io.multiraft.grader.lab2.spec.ServiceStep.InternalCommand;
import io.multiraft.grader.lab2.spec.ServiceStep.Repeat;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * For each task, the cases that show a breach of its rules of safety with every seed: equal commands of different clients,
 * duplicates of commands whose effect has been overwritten, and each form of a request and of a reply. None needs a later
 * task.
 */
final class ServiceRuleCases {
    private static final ServiceStep EQUAL = command(CLIENT, Operation.APPEND, Value.COMMON);
    private static final ServiceStep OTHER_EQUAL = command(OTHER_CLIENT, Operation.APPEND, Value.COMMON);
    private static final ServiceStep INTERNAL_EQUAL =
            new InternalCommand(LEADER, new Write(Operation.APPEND, KEY, Value.COMMON));
    private static final ServiceStep OTHER_DELETE = command(OTHER_CLIENT, Operation.DELETE, Value.EMPTY);
    private static final ServiceStep OTHER_DUPLICATE = new Repeat(LEADER, OTHER_CLIENT, /* back= */ 0);

    /** It goes through the log, so its session stores a value. */
    private static final ServiceStep LOGGED_GET = command(CLIENT, Operation.GET, Value.EMPTY);

    private static final ServiceStep COPY = change(Change.COPY_SESSIONS);
    private static final ServiceStep DROP = change(Change.DROP_SESSIONS);

    // A key of each of the three scopes. Sessions are copied from the first to the second.
    private static final int FIRST_SCOPE = 0;
    private static final int SECOND_SCOPE = 1;
    private static final int THIRD_SCOPE = 3;

    /** For the next sequence number: it is higher, but its lower 32 bits are not. */
    private static final long LARGE_INCREMENT = (1L << 32) - 1;

    private ServiceRuleCases() {}

    static List<List<ServiceStep>> of(ServiceStage stage) {
        return switch (stage) {
            case PROPOSALS ->
                List.of(List.of(new InternalCommand(LEADER, new Write(Operation.PUT, KEY, Value.ABOVE_RAFT_LIMIT))));
            case PENDING -> List.of(List.of(EQUAL, new ServiceStep.Wait(1_500), OTHER_EQUAL, INTERNAL_EQUAL, TIMEOUT));
            case EXECUTION -> List.of(List.of(EQUAL, OTHER_EQUAL, EQUAL, INTERNAL_EQUAL, TIMEOUT, COMMIT, N2_APPLIES));
            case OUTCOMES -> eachRequestGetsItsOwnOutcome();
            case DUPLICATES -> Cases.concat(equalCommandsAreNoDuplicates(), aDuplicateUndoesNothing());
            case SCOPES -> Cases.concat(aMergedSessionIsComplete(), List.of(onlyOneScopeIsDropped()));
            case RESTARTS -> theStateSurvives(List.of(), List.of(RESTART, BY_LOG, ELECT_N1));
            case COMPACTION -> List.of();
            case SNAPSHOTS -> theStateSurvives(List.of(ELECT_N2), List.of(BY_SNAPSHOT, ELECT_N1));
            case READS -> equalReadsHaveTheirOwnIndex();
        };
    }

    /** Both requests are pending on one leader, or the second one replaces the entry of the first. */
    private static List<List<ServiceStep>> eachRequestGetsItsOwnOutcome() {
        List<List<ServiceStep>> cases = new ArrayList<>();
        cases.add(List.of(PUT, COMMIT, DELETE, OTHER_DELETE, EQUAL, OTHER_EQUAL, COMMIT, N2_APPLIES));
        for (ServiceStep second : List.of(OTHER_EQUAL, EQUAL, INTERNAL_EQUAL)) {
            cases.add(List.of(EQUAL, ELECT_N2, second, COMMIT, BY_LOG));
            cases.add(List.of(EQUAL, ELECT_N2, ELECT_N1, second, COMMIT, TIMEOUT));
        }
        cases.add(List.of(INTERNAL, ELECT_N2, INTERNAL, COMMIT, BY_LOG));
        return cases;
    }

    private static List<List<ServiceStep>> equalCommandsAreNoDuplicates() {
        List<ServiceStep> requests =
                List.of(EQUAL, OTHER_EQUAL, DUPLICATE, OTHER_DUPLICATE, INTERNAL_EQUAL, INTERNAL_EQUAL, EQUAL);
        // the fourth client can have the id 0, which the commands of the service have, too
        Pick fourth = new Pick(3);
        List<ServiceStep> besideInternal = List.of(
                INTERNAL_EQUAL,
                command(fourth, Operation.APPEND, Value.COMMON),
                INTERNAL_EQUAL,
                new Repeat(LEADER, fourth, /* back= */ 0));
        return List.of(
                eachCommitted(requests),
                Cases.concat(requests, List.of(COMMIT, N2_APPLIES)),
                eachCommitted(besideInternal));
    }

    /** A command with each kind of reply, and then a command of another client that changes the right reply. */
    private static List<List<ServiceStep>> overwrittenCommands() {
        return List.of(
                List.of(PUT, OTHER_PUT),
                List.of(APPEND, OTHER_DELETE),
                List.of(OTHER_PUT, DELETE, OTHER_PUT),
                List.of(DELETE, OTHER_PUT),
                List.of(OTHER_PUT, LOGGED_GET, OTHER_PUT),
                List.of(FILL, APPEND, OTHER_DELETE));
    }

    /** The duplicate finds the command applied, pending, or committed but not applied by the next leader. */
    private static List<List<ServiceStep>> aDuplicateUndoesNothing() {
        List<ServiceStep> repetitions = eachCommitted(List.of(DUPLICATE, APPEND, OLDER));
        return overwrittenCommands().stream()
                .flatMap(commands -> Stream.of(
                        eachCommitted(commands), commands, Cases.concat(commands, List.of(COMMIT_ONLY, ELECT_N2))))
                .<List<ServiceStep>>map(start -> Cases.concat(start, repetitions))
                .toList();
    }

    /** The second scope has no session of the client, an older one or a newer one. Its commands get the stored reply. */
    private static List<List<ServiceStep>> aMergedSessionIsComplete() {
        List<List<ServiceStep>> cases = new ArrayList<>();
        for (Operation operation : List.of(Operation.GET, Operation.DELETE)) { // a value, and an error
            ServiceStep start = operation == Operation.GET ? OTHER_PUT : OTHER_DELETE;
            List<ServiceStep> copies = List.of(
                    COPY,
                    inScope(SECOND_SCOPE, operation, /* increment= */ 0),
                    inScope(SECOND_SCOPE, Operation.APPEND, /* increment= */ -1));
            for (List<ServiceStep> sessions : List.of(
                    List.of(inScope(THIRD_SCOPE, Operation.APPEND, 1), inScope(FIRST_SCOPE, operation, 1)),
                    List.of(inScope(SECOND_SCOPE, Operation.APPEND, 1), inScope(FIRST_SCOPE, operation, 1)),
                    List.of(
                            inScope(SECOND_SCOPE, Operation.APPEND, 1),
                            inScope(FIRST_SCOPE, operation, LARGE_INCREMENT)),
                    List.of(inScope(FIRST_SCOPE, Operation.GET, 1), inScope(SECOND_SCOPE, operation, 1)),
                    List.of(
                            inScope(FIRST_SCOPE, Operation.GET, 1),
                            inScope(SECOND_SCOPE, operation, LARGE_INCREMENT)))) {
                cases.add(eachCommitted(Cases.concat(List.of(start), sessions, copies)));
            }
        }
        return cases;
    }

    /** The client uses the same sequence number in each scope. Only the first scope executes it a second time. */
    private static List<ServiceStep> onlyOneScopeIsDropped() {
        List<ServiceStep> inEachScope = Stream.of(FIRST_SCOPE, SECOND_SCOPE, THIRD_SCOPE)
                .map(scope -> inScope(scope, Operation.APPEND, /* increment= */ 0))
                .toList();
        return eachCommitted(Cases.concat(List.of(APPEND, OTHER_PUT), inEachScope, List.of(DROP), inEachScope));
    }

    /** n1 has an older state at the {@code beginning}. After its {@code recovery}, it leads and gets a duplicate. */
    private static List<List<ServiceStep>> theStateSurvives(List<ServiceStep> beginning, List<ServiceStep> recovery) {
        List<List<ServiceStep>> histories = new ArrayList<>(overwrittenCommands());
        histories.add(List.of(APPEND, DROP));
        histories.add(List.of(APPEND, COPY));
        // the applied index needs the highest bit of a byte, or a second byte
        for (int count : List.of(130, 260)) {
            histories.add(List.of(APPEND, new ServiceStep.ManyCommands(count, /* areCommitted= */ false)));
        }
        return histories.stream()
                .<List<ServiceStep>>map(history -> Cases.concat(
                        eachCommitted(history.contains(DELETE) ? List.of(PUT, OTHER_DELETE) : List.of(PUT)),
                        beginning,
                        history,
                        List.of(new ServiceStep.Commit(1_000, 1_000)),
                        recovery,
                        List.of(DUPLICATE, COMMIT)))
                .toList();
    }

    /** A write is committed between two equal reads, while the first one waits for its confirmation or its index. */
    private static List<List<ServiceStep>> equalReadsHaveTheirOwnIndex() {
        ServiceStep otherGet = new ServiceStep.Read(LEADER, OTHER_CLIENT, KEY);
        List<ServiceStep> end = List.of(otherGet, CONFIRM, COMMIT, CONFIRM);
        return List.of(
                Cases.concat(List.of(PUT, COMMIT, GET, PUT, COMMIT_ONLY), end),
                Cases.concat(List.of(PUT, COMMIT_ONLY, GET, CONFIRM, PUT, COMMIT_ONLY), end));
    }

    private static ServiceStep inScope(int key, Operation operation, long increment) {
        Write write = new Write(operation, new ServiceStep.Key(new Pick(key), /* isTooLong= */ false), Value.UNIQUE);
        return new Command(LEADER, CLIENT, increment, write, /* followUps= */ 0);
    }
}
