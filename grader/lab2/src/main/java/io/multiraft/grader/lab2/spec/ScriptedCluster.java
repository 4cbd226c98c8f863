// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.harness.RaftHarness;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The scripted servers in a {@link ClientModelTest}, and what the client under test knows about them. In lab 2, all
 * servers belong to a single group, which the default methods describe. In lab 4, the client must find the right group.
 */
public interface ScriptedCluster {

    /** The id of a group, which is 0 in lab 2, and the addresses of its servers. */
    record Group(long gid, List<String> servers) {
        Text describe() {
            return Text.of("kv-spec.group", gid, Text.list(servers));
        }
    }

    /** The addresses {@code n1} to {@code n<count>}. */
    static List<Address> addresses(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(RaftHarness::address).toList();
    }

    /** The client that these servers test. */
    default TestedClient client() {
        return this instanceof SingleGroup ? TestedClient.OF_LAB_2 : TestedClient.OF_LAB_4;
    }

    /** All servers of all groups. */
    List<Address> servers();

    /** Creates the client under test. */
    KvClient newClient(KvClientOptions options);

    /** The group that must execute {@code command}, as far as the client knows; empty if it must wait. */
    Optional<Group> groupFor(KvCommand command);

    /** Since when the client has known a group for {@code command} without interruption; now, if it knows none. */
    default long groupKnownSinceMicros(KvCommand command) {
        return 0;
    }

    /** The group of {@code server}. */
    Group groupOf(String server);

    /** Whether the client may send {@code command} to {@code server} now. */
    default boolean permits(KvCommand command, String server) {
        return true;
    }

    /** Whether {@code group} must execute {@code command}. The client may not know this yet. */
    default boolean isResponsible(Group group, KvCommand command) {
        return true;
    }

    /**
     * The text that the client's reason for giving up {@code command} must contain; empty if any reason is permitted.
     * Only what the client has known since {@code micros} can be required.
     */
    default String requiredReason(KvCommand command, long micros) {
        return "";
    }

    /** How many newer configurations the client has received since {@code micros}. */
    default long countConfigsSince(long micros) {
        return 0;
    }

    /** Whether the client uses configurations, but has had no query in progress since {@code micros}. */
    default boolean hasOmittedQuerySince(long micros) {
        return false;
    }

    /** Whether the client may wait after the reply {@code WRONG_GROUP}, because it cannot get a newer configuration. */
    default boolean areConfigServersDown() {
        return false;
    }

    /**
     * Moves a bucket to another group, or lets the config servers crash or restart. Returns a description; empty if
     * there is only one group, in which nothing changes.
     */
    default Optional<Text> change(ClientStep.ClusterChange change) {
        return Optional.empty();
    }

    /** Restarts the config servers and gives each bucket an owner, so that the client can complete each command. */
    default void recover() {}

    /** The servers of lab 2: one group, which each client knows. */
    record SingleGroup(KvClientFactory factory, List<Address> servers) implements ScriptedCluster {

        SingleGroup(KvClientFactory factory, int size) {
            this(factory, addresses(size));
        }

        @Override
        public KvClient newClient(KvClientOptions options) {
            return factory.create(servers, options);
        }

        @Override
        public Optional<Group> groupFor(KvCommand command) {
            return Optional.of(groupOf(servers.get(0).text()));
        }

        @Override
        public Group groupOf(String server) {
            return new Group(0, servers.stream().map(Address::text).toList());
        }
    }
}
