// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.MembershipServiceGrpc;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.host.storage.DurableStorage;
import io.multiraft.host.storage.IdentityRecord;
import io.multiraft.host.transport.ConnectionGuard;
import io.multiraft.host.transport.Transport;
import io.multiraft.node.Address;
import io.netty.channel.EventLoop;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
    private final Identity identityAtStart;
    private final Problems problems;
    private Member member;
    private Optional<ConfigServerCheck> configServerCheck;
    private Consumer<RuntimeException> onFailure;
    private boolean closed;

    private Membership(MemberOptions options, DurableStorage storage, Identity identity, Consumer<String> warnings) {
        this.options = options;
        this.storage = storage;
        this.identityAtStart = identity;
        this.problems = new Problems(warnings);
    }

    /**
     * Compares the stored identity with {@code options}, and records the start.
     *
     * @param directory the directory of {@code storage}, for messages
     * @param warnings receives a line for the user whenever the server begins to refuse or to wait for another one
     * @throws RefusedException if the directory was used with another address or member list
     */
    public static Membership open(
            MemberOptions options, DurableStorage storage, Path directory, Consumer<String> warnings) {
        Identity stored = IdentityRecord.readOrCreate(storage);
        Identity given = stored.toBuilder()
                .setGroup(options.group())
                .setAddress(options.address().text())
                .clearMembers()
                .addAllMembers(Stream.concat(Stream.of(options.address()), options.peers().stream())
                        .map(Address::text)
                        .sorted()
                        .toList())
                .build();
        if (Identities.hasFixedMembers(stored) && !given.equals(stored)) {
            throw new RefusedException("data directory " + directory + " belongs to " + describe(stored)
                    + ", not to " + describe(given) + ". The members of a group cannot be changed: use the"
                    + " original addresses, or the right directory.");
        }
        Identity started = Identities.started(given, ThreadLocalRandom.current().nextLong());
        IdentityRecord.write(storage, started);
        return new Membership(options, storage, started, warnings);
    }

    private static String describe(Identity server) {
        return "the server " + server.getAddress() + " with --peers " + String.join(",", server.getMembersList());
    }

    /**
     * Connects this object with its host, before the host listens.
     *
     * @param failureHandler stops the server; is given a {@link RefusedException}, or a failure of the storage
     */
    public void attach(Transport transport, EventLoop loop, Consumer<RuntimeException> failureHandler) {
        Network network = new GrpcNetwork(transport, loop, this::runUnlessClosed);
        onFailure = failureHandler;
        member = new Member(
                identityAtStart,
                options.firstStart(),
                network,
                changed -> IdentityRecord.write(storage, changed),
                problems);
        configServerCheck = options.configLink().map(link -> new ConfigServerCheck(member, link, network, problems));
    }

    /** Begins to greet the others. Calls {@code whenSettled} when the server is admitted or has to wait for others. */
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
                .addAllMembers(member.identity().getMembersList())
                .addAllProblems(problems.all());
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return List.of(MembershipServiceGrpc.bindService(new MembershipServiceGrpc.AsyncService() {
            @Override
            public void greet(Greeting request, StreamObserver<Greeting> response) {
                Optional<Greeting> reply = getUnlessClosed(() -> member.handleGreeting(request));
                if (reply.isPresent()) {
                    response.onNext(reply.get());
                    response.onCompleted();
                } else {
                    response.onError(Status.UNAVAILABLE.asException());
                }
            }
        }));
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
        return getUnlessClosed(
                        () -> greeting.map(member::accepts).orElseGet(() -> member.acceptsAnonymous(from.text())))
                .orElse(false);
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
