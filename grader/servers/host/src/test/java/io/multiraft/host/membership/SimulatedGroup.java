// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.membership.Network.Answer;
import io.multiraft.host.membership.Network.NoReply;
import io.multiraft.host.membership.Network.Replied;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import io.multiraft.raft.rpc.MemberList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The {@link Member}s of a group in virtual time. The address of a server is its number, from 1. */
final class SimulatedGroup {
    /** The stored identity of each server. */
    final Map<Integer, Identity> disks = new HashMap<>();

    /** Why each server was refused after its latest start. */
    final Map<Integer, String> refusals = new HashMap<>();

    /** The identity with which each directory was admitted, in the order of the admissions. */
    final List<Identity> admissions = new ArrayList<>();

    final List<String> warnings = new ArrayList<>();

    private final List<String> addresses;
    private final Random random;
    private final Map<Integer, Incarnation> running = new HashMap<>();
    private final Set<List<Integer>> cutLinks = new HashSet<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMillis).thenComparingLong(Event::number));
    private long nowMillis;
    private long lastEvent;
    private long lastMembersIndex;

    private record Event(long atMillis, long number, Runnable action) {}

    SimulatedGroup(int size, long seed) {
        addresses = IntStream.rangeClosed(1, size).mapToObj(Integer::toString).toList();
        random = new Random(seed);
    }

    /** Starts those of the servers that are not running, and lets ten seconds pass. */
    void start(int... servers) {
        IntStream.of(servers).forEach(server -> launch(server, addresses, false));
        run(10_000);
    }

    void launch(int server) {
        launch(server, addresses, false);
    }

    /** Servers with higher numbers than the first ones join the running group. */
    void launch(int server, List<String> members, boolean firstStart) {
        launch(server, members, firstStart, server > addresses.size());
    }

    void launch(int server, List<String> members, boolean firstStart, boolean joins) {
        if (running.containsKey(server)) {
            return;
        }
        Identity given = disks.getOrDefault(server, newDirectory()).toBuilder()
                .setGroup("kv")
                .setAddress(Integer.toString(server))
                .setJoined(joins)
                .clearMembers()
                .addAllMembers(members)
                .build();
        disks.put(server, Identities.started(given, random.nextLong()));
        refusals.remove(server);
        Incarnation process = new Incarnation(server, firstStart);
        running.put(server, process);
        process.schedule(Duration.ZERO, () -> process.member.start(() -> {}));
    }

    private Identity newDirectory() {
        return Identity.newBuilder()
                .setDirectory(Long.toHexString(random.nextLong()))
                .build();
    }

    /** Gives the servers directories with data from before format 6. */
    void migrate(int... servers) {
        for (int server : servers) {
            Identity created = newDirectory();
            disks.put(
                    server,
                    created.toBuilder()
                            .setCluster(created.getDirectory())
                            .setMigrated(true)
                            .build());
        }
    }

    /** Tells the running server {@code leader} that its Raft has committed these members. */
    void commit(int leader, List<Integer> voters, List<Integer> learners) {
        MemberList committed = MemberList.newBuilder()
                .setIndex(++lastMembersIndex)
                .addAllVoters(voters.stream().map(String::valueOf).toList())
                .addAllLearners(learners.stream().map(String::valueOf).toList())
                .build();
        Member member = running.get(leader).member;
        member.update(Identities.withMembers(member.identity(), committed));
    }

    void stop(int... servers) {
        IntStream.of(servers).forEach(running::remove);
    }

    void wipe(int server) {
        stop(server);
        disks.remove(server);
    }

    void cut(int one, int other) {
        cutLinks.add(List.of(one, other));
        cutLinks.add(List.of(other, one));
    }

    void heal() {
        cutLinks.clear();
    }

    /** Whether the running servers would accept a stream from one to the other. */
    boolean talk(int from, int to) {
        return talk(from, to, to);
    }

    /** The same for a stream that was meant for the server {@code addressee}. */
    boolean talk(int from, int to, int addressee) {
        return running.containsKey(from)
                && running.containsKey(to)
                && running.get(to)
                        .member
                        .accepts(running.get(from)
                                .member
                                .greeting()
                                .setTo(Integer.toString(addressee))
                                .build());
    }

    void run(long millis) {
        long end = nowMillis + millis;
        while (!events.isEmpty() && events.element().atMillis() <= end) {
            Event next = events.remove();
            nowMillis = next.atMillis();
            next.action().run();
        }
        nowMillis = end;
    }

    private void after(long millis, Runnable action) {
        events.add(new Event(nowMillis + millis, ++lastEvent, action));
    }

    private final class Incarnation implements Network {
        private final int server;
        private final Member member;

        Incarnation(int server, boolean firstStart) {
            this.server = server;
            member = new Member(
                    disks.get(server),
                    firstStart,
                    FormerGroups.NONE,
                    this,
                    this::store,
                    new Problems(warnings::add, warnings::add));
        }

        private void store(Identity changed) {
            if (!Identities.isAdmitted(disks.put(server, changed)) && Identities.isAdmitted(changed)) {
                admissions.add(changed);
            }
        }

        @Override
        public void greet(Greeting greeting, Consumer<Answer> onAnswer) {
            int to = Integer.parseInt(greeting.getTo());
            after(random.nextInt(30), () -> {
                Answer answer = deliver(to, greeting);
                schedule(
                        Duration.ofMillis(answer == NoReply.UNREACHABLE ? 500 : random.nextInt(30)),
                        () -> onAnswer.accept(answer));
            });
        }

        private Answer deliver(int to, Greeting greeting) {
            if (cutLinks.contains(List.of(server, to))) {
                return NoReply.UNREACHABLE;
            }
            return running.containsKey(to)
                    ? new Replied(running.get(to).member.handleGreeting(greeting))
                    : NoReply.NOT_LISTENING;
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            after(delay.toMillis(), () -> {
                try {
                    if (equals(running.get(server))) {
                        task.run();
                    }
                } catch (RefusedException e) {
                    refusals.put(server, e.getMessage());
                    stop(server);
                }
            });
        }

        @Override
        public Duration now() {
            return Duration.ofMillis(nowMillis);
        }
    }
}
