// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.campaign.KvDimensions;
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
import io.multiraft.grader.lab2.spec.ServiceStep.Traffic;
import io.multiraft.grader.lab2.spec.ServiceStep.Value;
import io.multiraft.grader.lab2.spec.ServiceStep.Wait;
import io.multiraft.grader.lab2.spec.ServiceStep.Write;
import io.multiraft.grader.spec.Cases;
import io.multiraft.grader.spec.Pick;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link Cases} of a {@link ServiceModelTest}. Nearly all commands use the same key. */
public final class ServiceCases {
    static final Situation SITUATION = ServiceSituation.complete(KvDimensions.PLAIN)
            .with(ServiceSituation.PLAIN_KEYS, true)
            .with(ServiceSituation.PLAIN_IDS, true);

    private static final int RUNS = 256;

    /** More entries than the log of any case has. */
    private static final int ALL_ENTRIES = 100;

    private static final Pick N1 = Pick.FIRST;
    private static final Pick N2 = new Pick(1);
    private static final Pick CLIENT = Pick.FIRST;
    private static final Pick OTHER_CLIENT = new Pick(1);
    private static final Pick READER = new Pick(2);
    private static final Pick SCOPE = Pick.FIRST;
    private static final Receiver LEADER = new Receiver(/* prefersLeader= */ true, N1);
    private static final ServiceStep.Key KEY = new ServiceStep.Key(Pick.FIRST, /* isTooLong= */ false);

    private static final ServiceStep APPEND = command(CLIENT, Operation.APPEND, Value.UNIQUE);
    private static final ServiceStep DELETE = command(CLIENT, Operation.DELETE, Value.EMPTY);
    private static final ServiceStep OTHER_PUT = command(OTHER_CLIENT, Operation.PUT, Value.UNIQUE);
    private static final ServiceStep REJECTED = command(OTHER_CLIENT, Operation.PUT, Value.ABOVE_RAFT_LIMIT);
    private static final ServiceStep DUPLICATE = new Repeat(LEADER, CLIENT, /* back= */ 0);
    private static final ServiceStep INTERNAL =
            new InternalCommand(LEADER, new Write(Operation.APPEND, KEY, Value.UNIQUE));
    private static final ServiceStep GET = new Read(LEADER, READER, KEY);

    private static final ServiceStep COMMIT = new Commit(ALL_ENTRIES, ALL_ENTRIES);
    private static final ServiceStep CONFIRM = new ConfirmReads();
    private static final ServiceStep TIMEOUT = new Wait(6_100);
    private static final ServiceStep ELECT_N1 = new Elect(Optional.of(N1));
    private static final ServiceStep ELECT_N2 = new Elect(Optional.of(N2));
    private static final ServiceStep BY_LOG = new Apply(N1, ALL_ENTRIES);
    private static final ServiceStep BY_SNAPSHOT = new InstallSnapshot(N1, /* reusesEarlierSnapshot= */ false);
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
                List.of(OTHER_PUT, new Commit(ALL_ENTRIES, /* entriesToApply= */ 0), CONFIRM),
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
        ServiceStep fill = command(CLIENT, Operation.PUT, Value.AT_LIMIT);
        List<List<ServiceStep>> changes = List.of(
                List.of(DELETE, APPEND), List.of(APPEND, DELETE), List.of(fill, OTHER_PUT), List.of(OTHER_PUT, fill));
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
        ServiceStep close = new ServiceStep.ChangeScope(LEADER, ScopedStore.Change.CLOSE, SCOPE, SCOPE);
        ServiceStep open = new ServiceStep.ChangeScope(LEADER, ScopedStore.Change.OPEN, SCOPE, SCOPE);
        ServiceStep older = new Repeat(LEADER, CLIENT, /* back= */ 1);
        List<List<ServiceStep>> cases = new ArrayList<>();
        for (int key = 0; key < 3; key++) {
            Write write = new Write(
                    Operation.APPEND, new ServiceStep.Key(new Pick(key), /* isTooLong= */ false), Value.UNIQUE);
            ServiceStep next = new Command(LEADER, CLIENT, /* increment= */ 1, write, /* followUps= */ 0);
            cases.add(
                    List.of(APPEND, close, next, open, COMMIT, older, COMMIT, DUPLICATE, COMMIT, GET, COMMIT, CONFIRM));
        }
        return cases;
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
                new Commit(ALL_ENTRIES, /* entriesToApply= */ 0),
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

    private static ServiceStep command(Pick client, Operation operation, Value value) {
        return new Command(LEADER, client, /* increment= */ 1, new Write(operation, KEY, value), /* followUps= */ 0);
    }
}
