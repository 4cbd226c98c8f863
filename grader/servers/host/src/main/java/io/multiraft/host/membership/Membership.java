// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import io.multiraft.host.rpc.Generation;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.GroupView;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.host.rpc.MembershipServiceGrpc;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.storage.DirectoryKey;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.storage.IdentityRecord;
import io.multiraft.host.storage.StorageException;
import io.multiraft.host.transport.Caller;
import io.multiraft.host.transport.ConnectionGuard;
import io.multiraft.host.transport.RequiredCluster;
import io.multiraft.host.transport.Transport;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import io.multiraft.raft.rpc.MemberList;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Guards the streams of a server by its {@link Identity}. The node always runs, but it exchanges messages with another
 * member only if both are {@linkplain Admission admitted} and there is no {@link Conflict} between them. To the node, a
 * refused stream looks like a network partition, so this protects every implementation of Raft.
 *
 * <p>Used on the node's event loop, after {@link #attach}.
 */
public final class Membership implements ConnectionGuard {
    private final MemberOptions options;
    private final DurableStorage storage;
    private final Path directory;
    private final String directoryKey;
    private final Identity identityAtStart;
    private final Problems problems;
    private Member member;
    private Optional<ConfigServerCheck> configServerCheck;
    private Consumer<RuntimeException> onFailure;
    private boolean closed;

    private Membership(
            MemberOptions options, DurableStorage storage, Path directory, Identity identity, Problems problems) {
        this.directory = directory;
        this.directoryKey = DirectoryKey.of(directory);
        this.options = options;
        this.storage = storage;
        this.identityAtStart = identity;
        this.problems = problems;
    }

    /**
     * Compares the stored identity with {@code options}, and records the start.
     *
     * @param directory the directory of {@code storage}
     * @param warnings receives a line for the user whenever the server begins to refuse another one
     * @param waits receives such a line if the server has waited long for others to start
     * @throws RefusedException if the directory was used with another address or member list
     */
    public static Membership open(
            MemberOptions options,
            DurableStorage storage,
            Path directory,
            Consumer<String> warnings,
            Consumer<String> waits) {
        Identity stored = IdentityRecord.readOrCreate(storage);
        Identity given = stored.toBuilder()
                .setGroup(options.group())
                .setAddress(options.address().text())
                .setJoined(options.joins())
                .clearMembers()
                .addAllMembers(firstMembers(options, stored))
                .build();
        if (Identities.hasFixedMembers(stored) && !given.equals(stored)) {
            throw new RefusedException("data directory " + directory + " belongs to " + describe(stored)
                    + ", not to " + describe(given) + ". Use the original options, also after the members"
                    + " have changed, or the right directory.");
        }
        if (!Identities.isAdmitted(stored) && (options.firstStart() || !given.equals(stored))) {
            given = given.toBuilder()
                    .clearCurrent()
                    .build(); // the user means another group than that of which it has heard
        }
        Identity started = Identities.started(given, ThreadLocalRandom.current().nextLong()).toBuilder()
                .clearRunningCode()
                .putAllRunningCode(options.code())
                .build();
        IdentityRecord.write(storage, started);
        return new Membership(options, storage, realPathOf(directory), started, new Problems(warnings, waits));
    }

    private static Path realPathOf(Path directory) {
        try {
            return Files.exists(directory) ? directory.toRealPath() : directory; // a simulated storage has none
        } catch (IOException e) {
            throw new StorageException("cannot resolve the path of the data directory", e);
        }
    }

    /** A server that has joined has learned the first members from the others, whatever its options name. */
    private static List<String> firstMembers(MemberOptions options, Identity stored) {
        if (options.joins() && Identities.isAdmitted(stored)) {
            return stored.getMembersList();
        }
        return Stream.concat(options.joins() ? Stream.empty() : Stream.of(options.address()), options.peers().stream())
                .map(Address::text)
                .sorted()
                .toList();
    }

    private static String describe(Identity server) {
        return "the server " + server.getAddress()
                + (server.getJoined() ? " with --join" : " with --peers " + String.join(",", server.getMembersList()));
    }

    /**
     * Connects this object with its host, before the host listens.
     *
     * @param failureHandler stops the server; is given a {@link RefusedException}, or a failure of the storage
     */
    public void attach(Transport transport, EventLoop loop, Consumer<RuntimeException> failureHandler) {
        attach(callbacks -> new GrpcNetwork(transport, loop, callbacks), failureHandler);
    }

    /** Connects this object with any network, which must run its callbacks with the given executor. */
    void attach(Function<Executor, Network> networkFactory, Consumer<RuntimeException> failureHandler) {
        Network network = networkFactory.apply(this::runUnlessClosed);
        onFailure = failureHandler;
        member = new Member(
                identityAtStart,
                options.firstStart(),
                options.formerGroups(),
                network,
                changed -> IdentityRecord.write(storage, changed),
                problems);
        configServerCheck = options.configLink().map(link -> new ConfigServerCheck(member, link, network, problems));
    }

    /** Begins to greet the others. Calls {@code whenSettled} when the node may start. */
    public void start(Runnable whenSettled) {
        runUnlessClosed(() -> member.start(() -> {
            whenSettled.run();
            configServerCheck.ifPresent(ConfigServerCheck::start);
        }));
    }

    /** Ends all activity, before the storage is closed. */
    public void close() {
        closed = true;
    }

    /** Adds the cluster, the members and the current problems to {@code status}. */
    public StatusReply.Builder describe(StatusReply.Builder status) {
        return status.setCluster(member.identity().getCluster())
                .addAllMembers(Identities.memberAddresses(member.identity()))
                .setMembersIndex(member.identity().getCurrent().getIndex())
                .addAllLearners(member.identity().getCurrent().getLearnersList())
                .addAllProblems(problems.all());
    }

    /** Adds what the server has stored about its own group and about others to {@code view}. */
    public GroupView.Builder describe(GroupView.Builder view) {
        Identity identity = member.publicIdentity();
        if (Identities.isAdmitted(identity)) {
            view.setGroup(Identities.asKnownGroup(identity));
        }
        member.groupToJoin().ifPresent(view::setGroupToJoin);
        return view.setName(identity.getGroup())
                .setAddress(identity.getAddress())
                .setDataDirectory(directory.toUri().toString())
                .setJoined(identity.getJoined())
                .setOwnsBuckets(options.configLink().isPresent())
                .addAllRefusedGroups(identity.getRefusedGroupsList())
                .putAllOtherGroups(identity.getOtherGroupsMap());
    }

    /** The other members of the group, as far as the data directory knew them when it was opened. */
    public Set<Address> peersAtStart() {
        return Identities.memberAddresses(identityAtStart).stream()
                .map(Address::new)
                .filter(address -> !address.equals(options.address()))
                .collect(Collectors.toSet());
    }

    /** Throws a {@link RefusedException} if the server cannot run with a Raft whose members are fixed. */
    public void requireFixedMembers() {
        if (member.identity().getJoined() || member.identity().hasCurrent()) {
            throw new RefusedException(
                    (options.joins() ? "it joins a running group" : "the members of its group have changed")
                            + ", but its Raft lacks the optional step 1G (membership changes). Write this step. Or let a"
                            + " server with --raft reference, a new directory and a new address join the group in its place.");
        }
    }

    /**
     * Throws a {@link RefusedException} if the {@code latest} members in Raft's log show that the log is an older copy:
     * the only voter has appended every change that follows.
     */
    public void requireCurrentLog(Members latest) {
        if (latest.index() < member.identity().getCurrent().getIndex()
                && latest.voters().equals(List.of(options.address()))) {
            throw new RefusedException(Conflict.describeOutdatedLog(member.identity()));
        }
    }

    /** Asks the other members soon whether the members have changed. */
    public void greetPeers() {
        member.greetPeers();
    }

    /** Stores members of the server's own group that Raft has committed, unless later ones are known. */
    public void recordCommitted(MemberList members) {
        runUnlessClosed(() -> member.update(Identities.withMembers(member.identity(), members)));
    }

    /** Whether the server knows that it has been removed from its group. */
    public boolean isRemoved() {
        return Identities.isAdmitted(member.identity()) && Identities.isRemoved(member.identity());
    }

    /** What a server that owns buckets has stored about its config servers. */
    public Optional<KnownGroup> configServers() {
        return Optional.ofNullable(member.identity().getOtherGroupsMap().get(Identities.CONFIG_GROUP));
    }

    /** Stores {@code group} if it is a later state of the {@link #configServers}. */
    public void recordConfigServers(KnownGroup group) {
        if (configServers().isPresent()) {
            runUnlessClosed(
                    () -> member.update(Identities.withGroup(member.identity(), Identities.CONFIG_GROUP, group)));
        }
    }

    /**
     * Lets the server accept only the generation {@code next} of the group {@code name}. Returns whether it now does. A
     * shard server believes only its config servers, and asks them first.
     */
    public boolean forget(String name, Generation next) {
        KnownGroup known = Identities.otherGroup(member.identity(), name);
        if (configServerCheck.isPresent()) {
            configServerCheck.get().greetSoon();
        } else if (KnownGroups.isLost(known, next) || KnownGroups.isForgotten(known)) {
            runUnlessClosed(() -> member.update(Identities.withGeneration(member.identity(), name, next)));
        }
        return Identities.otherGroup(member.identity(), name).getGeneration().equals(next);
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return List.of(MembershipServiceGrpc.bindService(new MembershipServiceGrpc.AsyncService() {
            @Override
            public void greet(Greeting request, StreamObserver<Greeting> response) {
                Optional<Greeting> reply = replyTo(request);
                if (reply.isPresent()) {
                    response.onNext(reply.get());
                    response.onCompleted();
                } else {
                    response.onError(Status.UNAVAILABLE.asException());
                }
            }
        }));
    }

    /** The reply to a greeting; empty if the server has stopped, or cannot reply yet. */
    Optional<Greeting> replyTo(Greeting request) {
        return getUnlessClosed(() -> member.canReplyTo(request))
                .filter(canReply -> canReply)
                .flatMap(canReply -> getUnlessClosed(() -> member.handleGreeting(request)));
    }

    @Override
    public boolean mayConnect(Address peer) {
        return Identities.isAdmitted(member.identity());
    }

    @Override
    public Optional<Greeting> greetingFor(Address peer) {
        Greeting.Builder header = member.greeting().setTo(peer.text()).clearMet();
        if (options.configLink().isEmpty()) {
            header.getIdentityBuilder().clearOtherGroups(); // a config server may know too many for a header
        }
        return Optional.of(header.build());
    }

    @Override
    public boolean accepts(Address from, Optional<Greeting> greeting) {
        return getUnlessClosed(() -> greeting.map(member::accepts).orElseGet(() -> !member.isPeer(from.text())))
                .orElse(false);
    }

    @Override
    public void check(Set<String> directoryIds, Optional<String> key) throws StatusException {
        if (!key.orElse(directoryKey).equals(directoryKey)) {
            throw RequiredCluster.refusal(directory);
        } else if (directoryIds.isEmpty() || belongsTo(directoryIds)) {
            return;
        }
        boolean knowsCluster = options.configLink().isPresent()
                ? configServers().isPresent()
                : Identities.isEstablished(member.identity());
        throw knowsCluster
                ? RequiredCluster.refusal(directory)
                : Status.UNAVAILABLE
                        .withDescription("the server does not know its cluster yet")
                        .asException();
    }

    private boolean belongsTo(Set<String> directoryIds) {
        return Stream.concat(Stream.of(Identities.asKnownGroup(member.identity())), configServers().stream())
                .anyMatch(group -> !Collections.disjoint(directoryIds, group.getDirectoriesList()));
    }

    @Override
    public int revision() {
        return member.lostDirectories().size();
    }

    @Override
    public Caller identify(Address from, Optional<Greeting> greeting) {
        if (greeting.isEmpty()) {
            return Caller.CLIENT;
        }
        return greeting.get().getIdentity().getGroup().equals(options.group()) ? Caller.MEMBER : Caller.OTHER_GROUP;
    }

    @Override
    public void refusedBy(Address peer) {
        member.greetSoon(peer.text());
        configServerCheck.ifPresent(check -> check.greetSoon(peer.text()));
    }

    private void runUnlessClosed(Runnable task) {
        getUnlessClosed(() -> {
            task.run();
            return true;
        });
    }

    /** The result of {@code task}; empty if the server has stopped, or stops because the task fails. */
    private <T> Optional<T> getUnlessClosed(Supplier<T> task) {
        try {
            return closed ? Optional.empty() : Optional.of(task.get());
        } catch (RuntimeException e) {
            closed = true;
            onFailure.accept(e);
            return Optional.empty();
        }
    }
}
