// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.rpc.Author;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Servers that would exchange data in formats of different code. */
class OtherCodeTest {
    private static Identity server(String group, String address, String ownLayer) {
        Identity.Builder server =
                Identity.newBuilder().setGroup(group).setAddress(address).setDirectory(address);
        Stream.of("raft", "kv", "shard")
                .forEach(layer -> server.putCode(layer, layer.equals(ownLayer) ? Author.LEARNER : Author.REFERENCE));
        return server.build();
    }

    private static Optional<String> betweenMembers(Identity one, Identity other) {
        return Conflict.betweenMembers(
                        Greeting.newBuilder().setIdentity(one).build(),
                        Greeting.newBuilder().setIdentity(other).build())
                .map(Conflict::message);
    }

    @Test
    void theMembersOfAGroupMayDifferOnlyInTheirRaft() {
        Identity reference = server("shard 1", "a", "");
        for (String layer : List.of("kv", "shard")) {
            assertThat(betweenMembers(server("shard 1", "b", layer), reference).orElseThrow())
                    .startsWith("a runs the reference for --" + layer + ", but b runs a learner's code.");
        }
        assertThat(betweenMembers(reference, server("shard 1", "b", "raft"))).isEmpty();
        assertThat(betweenMembers(reference.toBuilder().clearCode().build(), server("shard 1", "b", "kv")))
                .isEmpty();
    }

    @Test
    void aNewGroupNeedsTheStoreOfTheOthers() {
        Identity config = Identities.withGroupOf(server("config", "c", ""), server("shard 1", "a", ""));
        Identity ownStore = server("shard 2", "b", "kv");

        assertThat(Conflict.betweenGroups(ownStore, config).orElseThrow().message())
                .contains("b runs a learner's code for --kv", "'shard 1' runs the reference");
        assertThat(Conflict.betweenGroups(config, ownStore)).isPresent();
        assertThat(Conflict.betweenGroups(config, server("shard 2", "b", "shard")))
                .isEmpty();
        assertThat(Conflict.betweenGroups(Identities.withGroupOf(config, ownStore), ownStore))
                .isEmpty();
    }
}
