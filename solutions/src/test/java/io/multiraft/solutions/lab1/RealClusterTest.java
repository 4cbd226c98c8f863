// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab1;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.host.Host;
import io.multiraft.host.HostConfig;
import io.multiraft.host.HostListener;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import io.multiraft.node.Address;
import io.multiraft.node.Node;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.raft.Proposal;
import io.multiraft.raft.Raft;
import io.multiraft.raft.RaftConfig;
import io.multiraft.raft.RaftOptions;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.storage.Keys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the reference solution with real sockets, LevelDB and the wall clock. */
class RealClusterTest {
    private static final ByteString EMPTY = ByteString.EMPTY;
    private static final ByteString REJECTED = Keys.ofText("rejected");

    /** A long heartbeat interval, and thus long election timeouts, because other tests may keep the machine busy. */
    private static final RaftOptions SLOW = RaftOptions.DEFAULT.withHeartbeatInterval(Duration.ofMillis(100));

    @TempDir
    Path folder;

    private final List<String> problems = Collections.synchronizedList(new ArrayList<>());
    private final List<Host> hosts = new ArrayList<>();
    private RaftConfig group;

    @AfterEach
    void stop() {
        hosts.forEach(Host::stop);
        assertThat(problems).isEmpty();
    }

    @Test
    void acknowledgedCommandsSurviveALeaderCrashAndARestartOfAllServers() throws Exception {
        for (int i = 0; i < 3; i++) {
            hosts.add(open(i, new Address("127.0.0.1:0")));
        }
        group = new RaftConfig(hosts.stream().map(Host::address).toList(), SLOW);
        for (Host host : hosts) {
            host.start(report -> new Member(group)).get(20, SECONDS);
        }
        proposeNumbers(0, 100);
        int leader = leader();
        hosts.get(leader).halt();
        proposeNumbers(100, 200);
        restart(leader);
        proposeNumbers(200, 300);
        for (Host host : hosts) {
            host.stop();
        }
        for (int i = 0; i < 3; i++) {
            restart(i);
        }
        proposeNumbers(300, 301);
        List<String> expected =
                IntStream.rangeClosed(0, 300).mapToObj(Integer::toString).toList();
        for (Host host : hosts) {
            List<String> commands = commands(host);
            while (!commands.contains("300")) {
                commands = commands(host);
            }
            // a command can occur more than once, because it is proposed again if its result does not arrive in time
            assertThat(commands.stream().distinct()).containsExactlyElementsOf(expected);
        }
    }

    private Host open(int number, Address address) throws Exception {
        LevelDbStorage storage = LevelDbStorage.open(
                folder.resolve("node-" + number), new NodeIdentity("raft", "n" + number), problems::add);
        HostConfig config = HostConfig.server(address, RaftServiceGrpc.getServiceDescriptor())
                .withListener(new HostListener() {
                    @Override
                    public void nodeFailed(Address node, String during, Throwable cause) {
                        problems.add(node + " " + during + " " + cause);
                    }
                });
        return Host.open(config, storage);
    }

    private void restart(int number) throws Exception {
        Host host = open(number, group.members().get(number));
        hosts.set(number, host);
        host.start(report -> new Member(group)).get(20, SECONDS);
    }

    /** Proposes the numbers from {@code from} to {@code to - 1}. Retries each number until it has been applied. */
    private void proposeNumbers(int from, int to) throws Exception {
        int server = 0;
        for (int i = from; i < to; i++) {
            while (submit(server, "propose", Keys.ofText(Integer.toString(i))).equals(REJECTED)) {
                server = (server + 1) % hosts.size();
            }
        }
    }

    private int leader() throws Exception {
        for (int i = 0; i < hosts.size(); i++) {
            if (submit(i, "role", EMPTY).toStringUtf8().equals(Role.LEADER.name())) {
                return i;
            }
        }
        throw new AssertionError("no server is the leader");
    }

    private static List<String> commands(Host host) throws Exception {
        return Stream.of(host.submit("state", EMPTY)
                        .get(20, SECONDS)
                        .toStringUtf8()
                        .split(","))
                .filter(command -> !command.isEmpty())
                .toList();
    }

    /** Returns the result of a task, or {@link #REJECTED} after a timeout or a failure. */
    private ByteString submit(int number, String task, ByteString argument) throws Exception {
        return hosts.get(number)
                .submit(task, argument)
                .completeOnTimeout(REJECTED, 2, SECONDS)
                .exceptionally(e -> REJECTED)
                .get(20, SECONDS);
    }

    /** A node with a Raft server and a state machine that stores all commands. */
    private static final class Member implements Node {
        private final RaftConfig group;
        private final Map<Long, Reply<ByteString>> proposed = new HashMap<>();

        Member(RaftConfig group) {
            this.group = group;
        }

        @Override
        public void start(NodeContext context, Services services) {
            CommandList machine = new CommandList(
                    context.storage(),
                    index -> Optional.ofNullable(proposed.remove(index))
                            .ifPresent(reply -> reply.send(Keys.ofLong(index))));
            Raft raft = new RaftNodeFactory().create(group, machine, (term, role) -> proposed.clear());
            services.handleTask("propose", (command, reply) -> {
                // in a group of three, the command is never applied before propose returns
                if (raft.propose(command) instanceof Proposal.Accepted accepted) {
                    proposed.put(accepted.index(), reply);
                } else {
                    reply.send(REJECTED);
                }
            });
            services.handleTask(
                    "role",
                    (none, reply) -> reply.send(Keys.ofText(raft.status().role().name())));
            services.handleTask(
                    "state", (none, reply) -> reply.send(Keys.ofText(String.join(",", machine.commands()))));
            raft.start(context, services);
        }
    }
}
