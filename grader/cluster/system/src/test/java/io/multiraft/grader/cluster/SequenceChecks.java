// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static io.multiraft.grader.cluster.SimulatedCluster.PATIENCE;
import static io.multiraft.grader.cluster.SimulatedCluster.addressesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.SimulatedCluster.Client;
import io.multiraft.grader.cluster.SimulatedCluster.Group;
import io.multiraft.grader.cluster.SimulatedCluster.Kind;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import io.multiraft.raft.Members;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Repairs a cluster after a {@link MemberSequence} as the manual says, and checks what must then be true. */
record SequenceChecks(SimulatedCluster cluster, List<String> acknowledged) {
    void repairAndCheck() {
        cluster.groups.forEach(this::repair);
        cluster.run(cluster.groups.size() > 1 ? 4 : 0); // for the news to reach the other groups
        try (Client lasting = cluster.connect(cluster.groups.get(0).addresses())) {
            acknowledged.forEach(lasting::requireStored);
            cluster.groups.forEach(this::checkEveryAddressLeadsToGroup);
            checkNothingIsLeftOfFormerMembers();
            assertThat(lasting.put("last", PATIENCE))
                    .as("a write without the former members")
                    .isTrue();
        }
        cluster.requireStored(cluster.groups.get(0).addresses(), acknowledged);
    }

    /** Heals the network, runs all servers with their own directories, and waits until they agree. */
    static void reconnect(SimulatedCluster cluster, Group group) {
        for (SimulatedServer server : group.servers) {
            assertThat(!server.hasOwnDirectory() && server.isAdmitted())
                    .as("%s is admitted without its data", server)
                    .isFalse();
            server.putOwnDirectoryBack();
        }
        startThoseWithOwnDirectories(cluster, group);
        awaitAgreement(cluster, group);
    }

    private static void startThoseWithOwnDirectories(SimulatedCluster cluster, Group group) {
        cluster.hosts.simulation().healNetwork();
        group.servers.stream().filter(SimulatedServer::isIntact).forEach(SimulatedServer::start);
        for (SimulatedServer server : group.serversAt(group.members().all())) {
            if (server.hasOwnDirectory() && !server.isAdmitted()) {
                server.stop();
                server.start(true);
            }
        }
    }

    private static void awaitAgreement(SimulatedCluster cluster, Group group) {
        group.command(GroupAdmin::members);
        for (int i = 0; i < 50 && !uninformed(group).isEmpty(); i++) {
            cluster.run(0.3);
        }
        assertThat(uninformed(group))
                .as("servers that do not learn of %s", group.members())
                .isEmpty();
    }

    /** The servers that do not know the latest members, or the latest start of one of them. */
    private static List<String> uninformed(Group group) {
        Members members = group.members();
        List<Identity> intact = group.servers.stream()
                .filter(SimulatedServer::isIntact)
                .map(SimulatedServer::identity)
                .toList();
        List<Identity> present = intact.stream()
                .filter(server -> members.all().contains(new Address(server.getAddress())))
                .toList();
        return intact.stream()
                .filter(server -> server.getCurrent().getIndex() != members.index()
                        || !present.stream().allMatch(member -> knowsLatestStart(server, member)))
                .map(Identity::getAddress)
                .toList();
    }

    private static boolean knowsLatestStart(Identity server, Identity member) {
        return server.equals(member)
                || member.getStartCount()
                        == server.getPeersOrDefault(member.getAddress(), KnownDirectory.getDefaultInstance())
                                .getStartCount();
    }

    /** Replaces a member without its directory if enough others are left, and finishes the interrupted commands. */
    private void repair(Group group) {
        List<SimulatedServer> lost = group.serversAt(group.members().all()).stream()
                .filter(server -> !server.hasOwnDirectory())
                .toList();
        if (lost.size() == 1 && group.members().voters().size() > 3) {
            group.servers.stream()
                    .filter(server -> !lost.contains(server))
                    .forEach(SimulatedServer::putOwnDirectoryBack);
            startThoseWithOwnDirectories(cluster, group);
            group.add();
            group.command(admin -> admin.remove(lost.get(0).address));
        }
        reconnect(cluster, group);
        for (SimulatedServer learner : group.serversAt(group.members().learners())) {
            learner.start();
            group.command(admin -> admin.add(learner.address));
        }
        awaitAgreement(cluster, group);
    }

    private void checkEveryAddressLeadsToGroup(Group group) {
        Members members = group.members();
        for (SimulatedServer server :
                group.servers.stream().filter(SimulatedServer::isIntact).toList()) {
            group.command(
                    List.of(server.address),
                    PATIENCE,
                    admin -> assertThat(admin.members().all())
                            .as("the members according to %s", server)
                            .hasSameElementsAs(members.all()));
            if (group.kind != Kind.SHARD && members.index() > 0) { // clients of an unchanged group need all addresses
                cluster.requireStored(List.of(server.address), acknowledged.subList(0, 1));
            }
        }
    }

    /** Nobody lists or calls a former member, except for the greetings that keep founders from beginning again. */
    private void checkNothingIsLeftOfFormerMembers() {
        Set<Address> allowed = new HashSet<>();
        for (Group group : cluster.groups) {
            List<Address> members = group.members().all();
            group.servers.stream()
                    .filter(server -> !members.contains(server.address))
                    .forEach(SimulatedServer::stop);
            allowed.addAll(members);
            if (2
                            * group.founders.stream()
                                    .filter(server -> !members.contains(server.address))
                                    .count()
                    > group.founders.size()) {
                allowed.addAll(addressesOf(group.founders));
            }
        }
        cluster.run(3.5); // a greeting may still wait for its timeout
        Set<String> calls = new TreeSet<>();
        cluster.hosts.observe((from, to) -> {
            if (!allowed.contains(to)) {
                calls.add(from + " -> " + to);
            }
        });
        cluster.run(1.1);
        assertThat(calls).as("calls to former members").isEmpty();
        cluster.groups.forEach(group -> group.members().all().forEach(member -> checkStatus(member, group.members())));
    }

    private void checkStatus(Address member, Members members) {
        StatusReply status = cluster.hosts.status(member);
        assertThat(status.getMembersList()).map(Address::new).hasSameElementsAs(members.voters());
        assertThat(status.getProblemsList())
                .filteredOn(problem -> !problem.contains("no result within")) // it expires by the real clock
                .as("problems of %s", member)
                .isEmpty();
    }
}
