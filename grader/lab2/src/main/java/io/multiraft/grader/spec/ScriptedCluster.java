// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvClientOptions;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Optional;

/**
 * The scripted servers in a {@link ClientModelTest}, and what the client under test knows about them. In lab 2, all
 * servers belong to a single group. In lab 4, the client must find the right group, see {@link ScriptedShardedCluster}.
 */
interface ScriptedCluster {

    /** The id of a group, which is 0 in lab 2, and the addresses of its servers. */
    record Group(long gid, List<String> servers) {
        Group(String name, List<String> servers) {
            this(Long.parseLong(name.substring("group ".length())), servers);
        }

        String name() {
            return gid == 0 ? "" : "group " + gid;
        }
    }

    /** All servers of all groups. */
    List<Address> servers();

    /** Creates the client under test. */
    KvClient newClient(KvClientOptions options);

    /** The group that must execute {@code command}, as far as the client knows; empty if it must wait. */
    Optional<Group> groupFor(KvCommand command);

    /** The group of {@code server}. */
    Group groupOf(String server);

    /** Whether the client may send {@code command} to {@code server} now. */
    boolean permits(KvCommand command, String server);

    /** Whether {@code group} must execute {@code command}. The client may not know this yet. */
    boolean isResponsible(Group group, KvCommand command);

    /**
     * The text that the client's reason for giving up {@code command} must contain; empty if any reason is permitted.
     * Only what the client has known since {@code micros} can be required.
     */
    String requiredReason(KvCommand command, long micros);

    /** How many newer configurations the client has received since {@code micros}. */
    long countConfigsSince(long micros);

    /** Whether the client uses configurations, but has had no query in progress since {@code micros}. */
    boolean hasOmittedQuerySince(long micros);

    /** Whether the client may wait after the reply {@code WRONG_GROUP}, because it cannot get a newer configuration. */
    boolean areConfigServersDown();

    /** Whether the client must try another server after the reply {@code TIMEOUT}. */
    boolean requiresNextServerAfterTimeout();

    /** How long a client may take until it sends a new command for the first time. */
    long startDelayMicros();

    /**
     * Moves a bucket to another group, or lets the config servers crash or restart. Returns a description; empty if
     * there is only one group, in which nothing changes.
     */
    Optional<?> change(ClientStep.ClusterChange change);

    /** Restarts the config servers and gives each bucket an owner, so that the client can complete each command. */
    void recover();

    /** The servers of lab 2: one group, which each client knows. */
    record SingleGroup(KvClientFactory factory, List<Address> servers) implements ScriptedCluster {
        private static final long START_DELAY = 20_000;

        private Group group() {
            return new Group(0, servers.stream().map(Address::text).toList());
        }

        @Override
        public KvClient newClient(KvClientOptions options) {
            return factory.create(servers, options);
        }

        @Override
        public Optional<Group> groupFor(KvCommand command) {
            return Optional.of(group());
        }

        @Override
        public Group groupOf(String server) {
            return group();
        }

        @Override
        public boolean permits(KvCommand command, String server) {
            return true;
        }

        @Override
        public boolean isResponsible(Group group, KvCommand command) {
            return true;
        }

        @Override
        public String requiredReason(KvCommand command, long micros) {
            return "";
        }

        @Override
        public long countConfigsSince(long micros) {
            return 0;
        }

        @Override
        public boolean hasOmittedQuerySince(long micros) {
            return false;
        }

        @Override
        public boolean areConfigServersDown() {
            return false;
        }

        @Override
        public boolean requiresNextServerAfterTimeout() {
            return false;
        }

        @Override
        public long startDelayMicros() {
            return START_DELAY;
        }

        @Override
        public Optional<Text> change(ClientStep.ClusterChange change) {
            return Optional.empty();
        }

        @Override
        public void recover() {}
    }
}
