// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab3;

import static io.multiraft.solutions.lab3.TestServer.groups;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.solutions.MemoryState;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class ConfigHistoryTest {
    private final TestServer server = new TestServer(10);

    @Test
    void aNewClusterHasOnlyVersion0() {
        assertThat(server.latest()).isEqualTo(Config.initial(10));
        assertThat(server.config(0)).isEqualTo(Config.initial(10));
        assertThat(server.find(1)).isEmpty();
    }

    @Test
    void everyExistingVersionCanBeQueriedAndNoOther() {
        server.execute(ConfigCommands.join(groups(1)));
        server.execute(ConfigCommands.join(groups(2)));
        assertThat(server.config(0)).isEqualTo(Config.initial(10));
        assertThat(server.config(1).groups()).isEqualTo(groups(1));
        assertThat(server.config(2)).isEqualTo(server.latest());
        assertThat(server.find(3)).isEmpty();
        assertThat(server.find(-2)).isEmpty();
        assertThat(server.find(Long.MAX_VALUE)).isEmpty();
        assertThat(server.find(Long.MIN_VALUE)).isEmpty();
    }

    @Test
    void aChangeWritesOnlyTheNewVersion() {
        for (long gid = 1; gid <= 20; gid++) {
            server.execute(ConfigCommands.join(groups(gid)));
        }
        int before = server.state.putCount();
        server.execute(ConfigCommands.move(0, 1));
        assertThat(server.state.putCount() - before).isEqualTo(2); // the new version and the latest version number
    }

    @Test
    void theNumberOfBucketsCannotBeChanged() {
        server.execute(ConfigCommands.join(groups(1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TestServer(20, server.state.content()))
                .withMessage("the cluster has 10 buckets, but this server was started with 20; the number of buckets"
                        + " cannot be changed, so start the server with 10");
    }

    @Test
    void theFirstCommandDeterminesTheNumberOfBucketsEvenIfItIsRefused() {
        ByteString first = TestServer.encode(10, ConfigCommands.leave(List.of(1L)));
        assertThat(TestServer.parse(server.executeEncoded(first).reply()).getError())
                .isEqualTo(ErrorCode.REFUSED);
        assertThatIllegalArgumentException().isThrownBy(() -> new TestServer(20, server.state.content()));
        TestServer mismatched = new TestServer(20);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> mismatched.executeEncoded(first))
                .withMessageStartingWith("the cluster has 10 buckets, but this server was started with 20");
    }

    @Test
    void aCommandFromAServerWithAnotherNumberOfBucketsIsRefused() {
        server.execute(ConfigCommands.join(groups(1)));
        ConfigReply reply =
                TestServer.parse(server.executeEncoded(TestServer.encode(20, ConfigCommands.join(groups(2))))
                        .reply());
        assertThat(reply.getError()).isEqualTo(ErrorCode.REFUSED);
        assertThat(reply.getMessage())
                .isEqualTo("the cluster has 10 buckets, but the server that received the command was started with 20");
        assertThat(server.latest().version()).isEqualTo(1);
    }

    @Test
    void aCommandWithoutTheNumberOfBucketsIsRefused() {
        ConfigReply reply = TestServer.parse(server.executeEncoded(TestServer.encode(0, ConfigCommands.join(groups(1))))
                .reply());
        assertThat(reply.getError()).isEqualTo(ErrorCode.REFUSED);
        assertThat(reply.getMessage())
                .isEqualTo("the cluster has 10 buckets, but the command does not contain this number");
    }

    @Test
    void aMissingLatestVersionIsAnError() {
        MemoryState state = new MemoryState();
        state.put(Keys.ofText("latest"), Keys.ofLong(4));
        assertThatIllegalStateException()
                .isThrownBy(() -> new TestServer(10, state.content()))
                .withMessage("the latest version, 4, is not in storage");
    }

    @Property(tries = 200, seed = "20261125")
    void versionsAreConsecutiveAndNeverChange(@ForAll("commands") List<ConfigCommand> commands) {
        TestServer original = new TestServer(7);
        List<Config> history = new ArrayList<>(List.of(original.latest()));
        for (ConfigCommand command : commands) {
            original.execute(command);
            Config latest = original.latest();
            if (latest.version() != history.size() - 1) {
                assertThat(latest.version()).isEqualTo(history.size());
                history.add(latest);
            }
        }
        for (Config config : history) {
            assertThat(original.config(config.version())).isEqualTo(config);
        }
        assertThat(original.find(history.size())).isEmpty();
    }

    @Property(tries = 200, seed = "20261125")
    void aServerRestoredFromASnapshotBehavesLikeTheOriginal(
            @ForAll("commands") List<ConfigCommand> before, @ForAll("commands") List<ConfigCommand> after) {
        TestServer original = new TestServer(7);
        before.forEach(original::execute);
        TestServer restored = new TestServer(7, original.state.content());
        for (ConfigCommand command : after) {
            assertThat(restored.execute(command)).isEqualTo(original.execute(command));
        }
        assertThat(restored.latest()).isEqualTo(original.latest());
        assertThat(restored.state.content().toMap())
                .isEqualTo(original.state.content().toMap());
    }

    @Provide
    Arbitrary<List<ConfigCommand>> commands() {
        Arbitrary<Long> gid = Arbitraries.longs().between(1, 6);
        Arbitrary<List<Long>> gids = gid.set()
                .ofMinSize(1)
                .ofMaxSize(3)
                .map(set -> set.stream().sorted().toList());
        Arbitrary<ConfigCommand> join = gids.map(each -> ConfigCommands.join(
                groups(each.stream().mapToLong(Long::longValue).toArray())));
        Arbitrary<ConfigCommand> joinWithoutRebalance =
                gid.map(each -> ConfigCommands.joinWithoutRebalance(groups(each.longValue())));
        Arbitrary<ConfigCommand> leave = gids.map(ConfigCommands::leave);
        // bucket 7 does not exist, so some of these commands are invalid
        Arbitrary<ConfigCommand> move = gid.flatMap(
                each -> Arbitraries.integers().between(0, 7).map(bucket -> ConfigCommands.move(bucket, each)));
        return Arbitraries.oneOf(join, joinWithoutRebalance, leave, move, move)
                .list()
                .ofMaxSize(25);
    }
}
