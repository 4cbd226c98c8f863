// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.host.rpc.Code;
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
                .forEach(layer -> server.putRunningCode(
                        layer, layer.equals(ownLayer) ? code("/mine", "1") : code("reference", "reference")));
        return server.build();
    }

    private static Code code(String repository, String version) {
        return Code.newBuilder().setRepository(repository).setVersion(version).build();
    }

    private static Identity withStore(Identity server, Code store) {
        return server.toBuilder().putRunningCode("kv", store).build();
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
                    .startsWith("a runs --" + layer + " reference, but b runs --" + layer + " /mine.");
        }
        assertThat(betweenMembers(reference, server("shard 1", "b", "raft"))).isEmpty();
        assertThat(betweenMembers(reference.toBuilder().clearRunningCode().build(), server("shard 1", "b", "kv")))
                .isEmpty();
    }

    @Test
    void anotherVersionOrACopyOfARepositoryIsTheSameCodeButAnotherRepositoryIsNot() {
        Identity mine = server("kv", "a", "kv");
        Identity other = server("kv", "b", "kv");

        assertThat(betweenMembers(mine, withStore(other, code("/mine", "2")))).isEmpty();
        assertThat(betweenMembers(mine, withStore(other, code("/copy", "1")))).isEmpty();
        assertThat(betweenMembers(mine, withStore(other, code("/friend", "2"))).orElseThrow())
                .contains("different sources", "start them again with their directories");
    }

    @Test
    void theOutdatedCodeOfAGroupThatHasLeftKeepsNoNewGroupOut() {
        Identity left = server("shard 1", "a", "kv");
        Identity remaining = server("shard 2", "b", "kv");
        Identity config = Stream.of(left, remaining, withStore(remaining, code("/moved", "2")))
                .reduce(server("config", "c", ""), Identities::withGroupOf);

        assertThat(Conflict.betweenGroups(withStore(server("shard 3", "d", ""), code("/moved", "3")), config))
                .isEmpty();
    }

    @Test
    void aNewGroupNeedsTheStoreOfTheOthers() {
        Identity config = Identities.withGroupOf(server("config", "c", ""), server("shard 1", "a", ""));
        Identity ownStore = server("shard 2", "b", "kv");

        assertThat(Conflict.betweenGroups(ownStore, config).orElseThrow().message())
                .contains("b runs --kv /mine", "'shard 1' runs --kv reference");
        assertThat(Conflict.betweenGroups(config, ownStore)).isPresent();
        assertThat(Conflict.betweenGroups(config, server("shard 2", "b", "shard")))
                .isEmpty();
        assertThat(Conflict.betweenGroups(Identities.withGroupOf(config, ownStore), ownStore))
                .isEmpty();
    }
}
