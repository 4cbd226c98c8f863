// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.spec.ScopedStore.Change;
import io.multiraft.grader.lab2.spec.ServiceStep.Apply;
import io.multiraft.grader.lab2.spec.ServiceStep.Command;
import io.multiraft.grader.lab2.spec.ServiceStep.Commit;
import io.multiraft.grader.lab2.spec.ServiceStep.ConfirmReads;
import io.multiraft.grader.lab2.spec.ServiceStep.Elect;
import io.multiraft.grader.lab2.spec.ServiceStep.InstallSnapshot;
import io.multiraft.grader.lab2.spec.ServiceStep.InternalCommand;
import io.multiraft.grader.lab2.spec.ServiceStep.Read;
import io.multiraft.grader.lab2.spec.ServiceStep.Receiver;
import io.multiraft.grader.lab2.spec.ServiceStep.Repeat;
import io.multiraft.grader.lab2.spec.ServiceStep.Restart;
import io.multiraft.grader.lab2.spec.ServiceStep.Traffic;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.lab2.spec.ServiceStep.Wait;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.grader.spec.TestInput;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The fixed steps of a {@link ServiceModelTest}: its {@link Cases} and its examples. Nearly all commands use the same key. */
public final class ServiceCases {
    static final Situation SITUATION = ServiceSituation.complete(KvDimensions.PLAIN)
            .with(ServiceSituation.PLAIN_KEYS, true)
            .with(ServiceSituation.PLAIN_IDS, true);

    private static final int RUNS = 256;

    /** More entries than the log of any case has. */
    private static final int ALL_ENTRIES = 100;

    private static final Pick N1 = Pick.FIRST;
    private static final Pick N2 = new Pick(1);
    static final Pick CLIENT = Pick.FIRST;
    static final Pick OTHER_CLIENT = new Pick(1);
    private static final Pick READER = new Pick(2);
    private static final Pick SCOPE = Pick.FIRST;
    static final Receiver LEADER = new Receiver(/* prefersLeader= */ true, N1);
    private static final Receiver AT_N1 = new Receiver(/* prefersLeader= */ false, N1);
    private static final Receiver AT_N2 = new Receiver(/* prefersLeader= */ false, N2);
    static final ServiceStep.Key KEY = new ServiceStep.Key(Pick.FIRST, /* isTooLong= */ false);

    static final ServiceStep APPEND = command(CLIENT, Operation.APPEND, Value.UNIQUE);
    static final ServiceStep DELETE = command(CLIENT, Operation.DELETE, Value.EMPTY);
    static final ServiceStep PUT = command(CLIENT, Operation.PUT, Value.UNIQUE);
    static final ServiceStep FILL = command(CLIENT, Operation.PUT, Value.AT_LIMIT);
    static final ServiceStep OTHER_PUT = command(OTHER_CLIENT, Operation.PUT, Value.UNIQUE);
    private static final ServiceStep REJECTED = command(OTHER_CLIENT, Operation.PUT, Value.ABOVE_RAFT_LIMIT);
    static final ServiceStep DUPLICATE = new Repeat(LEADER, CLIENT, /* back= */ 0);
    static final ServiceStep OLDER = new Repeat(LEADER, CLIENT, /* back= */ 1);
    static final ServiceStep INTERNAL = new InternalCommand(LEADER, appendTo(KEY.which()));
    private static final ServiceStep CLOSE = change(Change.CLOSE);
    private static final ServiceStep OPEN = change(Change.OPEN);
    static final ServiceStep GET = new Read(LEADER, READER, KEY);

    static final ServiceStep COMMIT = new Commit(ALL_ENTRIES, ALL_ENTRIES);
    static final ServiceStep COMMIT_ONLY = new Commit(ALL_ENTRIES, /* entriesToApply= */ 0);
    static final ServiceStep CONFIRM = new ConfirmReads();
    static final ServiceStep TIMEOUT = new Wait(6_100);
    static final ServiceStep ELECT_N1 = new Elect(Optional.of(N1));
    static final ServiceStep ELECT_N2 = new Elect(Optional.of(N2));
    static final ServiceStep RESTART = new Restart(N1, /* isFlushed= */ true, /* survivalPermille= */ 0);
    static final ServiceStep N2_APPLIES = new Apply(N2, ALL_ENTRIES);
    static final ServiceStep BY_LOG = new Apply(N1, ALL_ENTRIES);
    static final ServiceStep BY_SNAPSHOT = new InstallSnapshot(N1, /* reusesEarlierSnapshot= */ false);
    private static final List<ServiceStep> FINISH = List.of(COMMIT, CONFIRM);

    private static final Map<ServiceTestProfile, List<List<ServiceStep>>> CASES =
            Maps.toMap(List.of(ServiceTestProfile.values()), ServiceCases::of);

    private ServiceCases() {}

    static List<List<ServiceStep>> all(ServiceTestProfile profile) {
        return CASES.get(profile);
    }

    public static Stream<List<ServiceStep>> ofRun(ServiceTestProfile profile, long seed) {
        boolean hasFewRuns = profile == ServiceTestProfile.SNAPSHOTS || profile == ServiceTestProfile.READS;
        return Cases.ofRun(CASES.get(profile), hasFewRuns ? RUNS / 2 : RUNS, seed);
    }

    /** The case that goes once through the rules of the task that leads to {@code stage}. It needs no later task. */
    static List<ServiceStep> ofTask(ServiceStage stage) {
        Write append = appendTo(KEY.which());
        return switch (stage) {
            case PROPOSALS ->
                List.of(
                        command(AT_N2, append),
                        new Apply(N2, 0),
                        command(AT_N2, append),
                        new InternalCommand(AT_N2, append),
                        command(CLIENT, Operation.APPEND, Value.ABOVE_RAFT_LIMIT));
            case PENDING -> List.of(APPEND, new Wait(1_500), INTERNAL, new Wait(1_600), TIMEOUT);
            case EXECUTION -> List.of(INTERNAL, APPEND, TIMEOUT, COMMIT, N2_APPLIES);
            case OUTCOMES -> List.of(APPEND, ELECT_N2, OTHER_PUT, COMMIT, BY_LOG);
            case DUPLICATES ->
                Cases.concat(eachCommitted(List.of(APPEND, DUPLICATE, APPEND, OLDER)), List.of(N2_APPLIES));
            case SCOPES -> sessionsAreCopiedAndDropped();
            case RESTARTS ->
                Cases.concat(
                        List.of(APPEND, COMMIT, new Restart(N1, /* isFlushed= */ false, /* survivalPermille= */ 1_000)),
                        List.of(BY_LOG, ELECT_N1, DUPLICATE, DELETE, COMMIT, RESTART));
            case COMPACTION -> List.of(FILL, FILL, COMMIT, RESTART);
            case SNAPSHOTS ->
                Cases.concat(
                        List.of(APPEND, DUPLICATE, COMMIT, N2_APPLIES),
                        List.of(APPEND, COMMIT, OTHER_PUT, new InstallSnapshot(N2, /* reusesEarlierSnapshot= */ false)),
                        List.of(DUPLICATE, COMMIT, N2_APPLIES));
            case READS -> readsWaitForTheirIndex();
        };
    }

    /** The client numbers its commands from 1 to 4. Those with odd numbers belong to the first scope. */
    private static List<ServiceStep> sessionsAreCopiedAndDropped() {
        ServiceStep inSecondScope = command(LEADER, appendTo(new Pick(1)));
        ServiceStep copy = change(Change.COPY_SESSIONS);
        return eachCommitted(Cases.concat(
                List.of(INTERNAL, INTERNAL),
                List.of(APPEND, DUPLICATE, inSecondScope, OLDER),
                List.of(CLOSE, APPEND, DUPLICATE, OPEN, DUPLICATE),
                List.of(OTHER_PUT, copy, OLDER, inSecondScope, copy, DUPLICATE),
                List.of(change(Change.DROP_SESSIONS), DUPLICATE, OLDER)));
    }

    /** A Get that goes through the log has a reply that is as long as the value. */
    static List<ServiceStep> theLongestReplyIsRepeated() {
        return eachCommitted(List.of(FILL, command(CLIENT, Operation.GET, Value.EMPTY), DUPLICATE));
    }

    static List<ServiceStep> eachCommitted(List<ServiceStep> requests) {
        return requests.stream().flatMap(request -> Stream.of(request, COMMIT)).toList();
    }

    /** Two reads wait for two entries. Then a third read waits for the no-op of a new term. */
    private static List<ServiceStep> readsWaitForTheirIndex() {
        ServiceStep applyOne = new Apply(N1, 1);
        return Cases.concat(
                List.of(PUT, COMMIT, PUT, PUT, COMMIT_ONLY, GET, GET, CONFIRM, CONFIRM, applyOne, applyOne),
                List.of(ELECT_N1, GET, CONFIRM, applyOne),
                FINISH);
    }

    /** Steps that show what the best-known bugs of a service do to its clients; see {@code RandomSteps.withExamples}. */
    static List<TestInput<ServiceStep>> examples(ServiceTestProfile profile) {
        ServiceStep readAtN1 = new Read(AT_N1, OTHER_CLIENT, KEY);
        List<ServiceStep> replacedEntry = List.of(PUT, ELECT_N2, OTHER_PUT, COMMIT, new Apply(N1, 1));
        List<ServiceStep> staleRead = List.of(PUT, COMMIT, ELECT_N2, PUT, COMMIT, readAtN1);
        List<ServiceStep> repeatedPut = eachCommitted(List.of(PUT, OTHER_PUT, DUPLICATE));
        List<List<ServiceStep>> examples = switch (profile) {
            case OPERATIONS -> List.of(replacedEntry, staleRead);
            case SESSIONS, SNAPSHOTS -> List.of(repeatedPut);
            case READS -> List.of(staleRead);
        };
        return examples.stream()
                .map(steps -> new TestInput<>(SITUATION.with(ServiceSituation.EXAMPLE, true), steps, Set.of()))
                .toList();
    }

    private static List<List<ServiceStep>> of(ServiceTestProfile profile) {
        return switch (profile) {
            case OPERATIONS ->
                Cases.concat(
                        twoRequestsOverlap(List.of(APPEND), List.of(OTHER_PUT, REJECTED), BY_LOG),
                        aRequestTimesOutUnderTraffic(
                                APPEND, List.of(List.of(OTHER_PUT), List.of(REJECTED), List.of(GET, CONFIRM))),
                        List.of(requestsTimeOutDespiteSlowCommits()));
            case SESSIONS ->
                Cases.concat(
                        twoRequestsOverlap(List.of(APPEND, INTERNAL), List.of(APPEND, DUPLICATE, INTERNAL), BY_LOG),
                        aRequestTimesOutUnderTraffic(
                                APPEND, List.of(List.of(DUPLICATE), List.of(APPEND), List.of(INTERNAL))),
                        aRequestIsRepeatedInALaterTerm(List.of(DUPLICATE, DELETE), BY_LOG),
                        commandsAreRepeatedAcrossScopes());
            case SNAPSHOTS ->
                Cases.concat(
                        twoRequestsOverlap(List.of(APPEND), List.of(APPEND, DUPLICATE), BY_SNAPSHOT),
                        aRequestIsRepeatedInALaterTerm(List.of(DUPLICATE, APPEND, DELETE, GET), BY_SNAPSHOT),
                        Stream.of(APPEND, DUPLICATE, DELETE)
                                .map(ServiceCases::aCommandIsAppliedRightAfterASnapshot)
                                .toList());
            case READS ->
                Cases.concat(
                        twoRequestsOverlap(List.of(GET, APPEND), List.of(GET, OTHER_PUT), BY_SNAPSHOT),
                        aRequestTimesOutUnderTraffic(GET, List.of(List.of(GET), List.of(OTHER_PUT, COMMIT))),
                        aRequestTimesOutUnderTraffic(APPEND, List.of(List.of(GET, CONFIRM))),
                        aRequestIsRepeatedInALaterTerm(List.of(GET), BY_LOG),
                        aRequestIsRepeatedInALaterTerm(List.of(GET), BY_SNAPSHOT));
        };
    }

    /** A second request arrives while Raft has not finished the first. Raft then finishes both, or neither in time. */
    private static List<List<ServiceStep>> twoRequestsOverlap(
            List<ServiceStep> firsts, List<ServiceStep> seconds, ServiceStep catchUp) {
        List<List<ServiceStep>> interludes = List.of(
                List.of(),
                List.of(TIMEOUT),
                List.of(OTHER_PUT, COMMIT_ONLY, CONFIRM),
                List.of(ELECT_N1),
                List.of(ELECT_N2, OTHER_PUT, COMMIT, catchUp, ELECT_N1));
        List<List<ServiceStep>> cases = new ArrayList<>();
        for (List<ServiceStep> pair : Lists.cartesianProduct(firsts, seconds)) {
            for (List<ServiceStep> interlude : interludes) {
                List<ServiceStep> start = Cases.concat(List.of(pair.get(0)), interlude, List.of(pair.get(1)));
                cases.add(Cases.concat(start, FINISH, List.of(GET), FINISH, List.of(TIMEOUT)));
                cases.add(Cases.concat(start, List.of(TIMEOUT), FINISH));
            }
        }
        return cases;
    }

    /** n1 gets the same request as the leader of two terms. In between, n2 has changed the right answer. */
    private static List<List<ServiceStep>> aRequestIsRepeatedInALaterTerm(
            List<ServiceStep> requests, ServiceStep catchUp) {
        List<List<ServiceStep>> changes = List.of(
                List.of(DELETE, APPEND), List.of(APPEND, DELETE), List.of(FILL, OTHER_PUT), List.of(OTHER_PUT, FILL));
        List<List<ServiceStep>> cases = new ArrayList<>();
        for (ServiceStep request : requests) {
            for (List<ServiceStep> change : changes) {
                cases.add(Cases.concat(
                        List.of(change.get(0), COMMIT, request),
                        FINISH,
                        List.of(ELECT_N2, change.get(1), COMMIT, catchUp, ELECT_N1, request),
                        FINISH,
                        List.of(GET),
                        FINISH));
            }
        }
        return cases;
    }

    /** A client repeats its commands after one for another scope, or after one that a closed scope has not recorded. */
    private static List<List<ServiceStep>> commandsAreRepeatedAcrossScopes() {
        return IntStream.range(0, 3)
                .mapToObj(key -> command(LEADER, appendTo(new Pick(key))))
                .map(next -> List.of(
                        APPEND, CLOSE, next, OPEN, COMMIT, OLDER, COMMIT, DUPLICATE, COMMIT, GET, COMMIT, CONFIRM))
                .toList();
    }

    /** Nothing that belongs to the installation of a snapshot can wait for a later event. */
    private static List<ServiceStep> aCommandIsAppliedRightAfterASnapshot(ServiceStep command) {
        return List.of(
                OTHER_PUT,
                COMMIT,
                ELECT_N2,
                APPEND,
                COMMIT,
                command,
                OTHER_PUT,
                COMMIT_ONLY,
                new ServiceStep.InstallAndApply(N1));
    }

    /** Raft never finishes {@code request}, so it must time out. */
    private static List<List<ServiceStep>> aRequestTimesOutUnderTraffic(
            ServiceStep request, List<List<ServiceStep>> kinds) {
        return kinds.stream()
                .map(traffic -> List.of(COMMIT, request, new Traffic(traffic)))
                .toList();
    }

    /** Raft keeps committing entries, but reaches the last ones too late. */
    private static List<ServiceStep> requestsTimeOutDespiteSlowCommits() {
        return List.of(
                new ServiceStep.ManyCommands(70, /* areCommitted= */ false), new Traffic(List.of(new Commit(1, 1))));
    }

    static ServiceStep command(Pick client, Operation operation, Value value) {
        return new Command(LEADER, client, /* increment= */ 1, new Write(operation, KEY, value), /* followUps= */ 0);
    }

    private static ServiceStep command(Receiver receiver, Write write) {
        return new Command(receiver, CLIENT, /* increment= */ 1, write, /* followUps= */ 0);
    }

    private static Write appendTo(Pick key) {
        return new Write(Operation.APPEND, new ServiceStep.Key(key, /* isTooLong= */ false), Value.UNIQUE);
    }

    /** A change of the first scope. Its sessions are copied to the second. */
    static ServiceStep change(Change change) {
        return new ServiceStep.ChangeScope(LEADER, change, SCOPE, SCOPE.plus(change == Change.COPY_SESSIONS ? 1 : 0));
    }
}
