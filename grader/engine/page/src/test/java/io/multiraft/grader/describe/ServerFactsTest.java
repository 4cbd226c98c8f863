// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.KvRequest;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.service.StateReader;
import io.multiraft.shard.rpc.BucketState;
import io.multiraft.shard.rpc.StatusReply;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The state and the entries here have formats that the reference does not use. */
class ServerFactsTest {
    private static final KvCommand PUT = KvCommands.command(Operation.PUT, "x", "abc");
    private static final StatusReply ONE_BUCKET = StatusReply.newBuilder()
            .setGid(1)
            .setBucketCount(1)
            .addBuckets(BucketState.getDefaultInstance())
            .build();

    private final MemoryStorage storage = new MemoryStorage(MemoryStorage.Image.EMPTY);
    private final RunNames names = new RunNames();
    private final ServerFacts facts = new ServerFacts(names);
    private final StateReader state = new StateReader() {
        @Override
        public Optional<ByteString> get(ByteString key) {
            return storage.get("data", key);
        }

        @Override
        public Cursor scan(ByteString from, ByteString to) {
            return storage.scan("data", from, to);
        }

        @Override
        public Cursor sessions(long scope, ByteString from) {
            return storage.scan("sessions", from, ByteString.EMPTY);
        }
    };

    @BeforeEach
    void sendAPut() {
        send(77, 3, PUT);
        update();
    }

    private void send(long clientId, long sequence, KvCommand command) {
        names.observe(
                new Address("c1"),
                KvRequest.newBuilder()
                        .setClientId(clientId)
                        .setSequence(sequence)
                        .setCommand(command)
                        .build());
    }

    /** The store has a prefix for its keys, and a header for its values. */
    private List<String> update() {
        ShownState server = new ShownState.OfStore(
                () -> state,
                (view, key) -> view.get(Keys.ofText("e").concat(key))
                        .map(value -> KvReply.newBuilder().setValue(value.substring(1)))
                        .orElse(KvReply.newBuilder().setError(ErrorCode.NO_SUCH_KEY))
                        .build()
                        .toByteString());
        return Lists.transform(facts.update(server, ONE_BUCKET, /* isReplaced= */ false), Description::text);
    }

    private void store(String keyspace, String key, ByteString value) {
        storage.write(Durability.RELAXED, WriteBatch.put(keyspace, Keys.ofText(key), value));
    }

    @Test
    void valuesAndSessionsAreFoundInAnotherLayout() {
        store("data", "applied-index", Keys.ofText("12"));
        store("data", "bucket-0/generation-4/ex", Keys.ofText("!abc"));
        store("sessions", "client:77", Keys.ofLong(3).concat(Keys.ofText("reply")));

        assertThat(update()).containsExactly("stores x = \"abc\" (as its get reads it)", "stores session c1 #3");
        assertThat(update()).isEmpty();
    }

    @Test
    void twoKeysThatLookAlikeHaveAValueEach() {
        for (String key : List.of("\0first", "\0other")) {
            send(77, 4, KvCommands.command(Operation.PUT, key, "v"));
            store("data", "bucket-0/e" + key, Keys.ofText("!v"));
        }

        assertThat(update())
                .containsExactly(
                        "stores 6 bytes = \"v\" (as its get reads it)",
                        "stores 6 bytes (2) = \"v\" (as its get reads it)");
    }

    @Test
    void aClientThatHasRestartedDoesNotSeemToHaveTwoSessionsForOneId() {
        send(78, 1, PUT);
        store("sessions", "77", Keys.ofLong(3));
        store("sessions", "78", Keys.ofLong(1));

        assertThat(update()).containsExactlyInAnyOrder("stores session c1 #3", "stores session c1 #1 (another ID)");
    }

    @Test
    void aSequenceNumberIsNotGuessed() {
        store("sessions", "77", Keys.ofText("reply, then 3"));

        assertThat(update()).containsExactly("stores session c1");
    }

    @Test
    void aStateThatIsTooLargeIsUnknownAndNotEmpty() {
        store("data", "ex", Keys.ofText("!abc"));
        update();
        IntStream.range(0, 400).forEach(number -> store("data", "a" + number, ByteString.EMPTY));

        assertThat(update()).isEmpty();
        assertThat(facts.current()).isEmpty();
    }

    @Test
    void anEntryIsNamedByTheCommandsThatItContains() {
        KvCommand delete = KvCommands.command(Operation.DELETE, "y", "");
        send(77, 3, KvCommands.command(Operation.GET, "x", ""));
        send(77, 3, delete);

        assertThat(names.entry(Keys.ofLong(2).concat(delete.toByteString()).concat(PUT.toByteString()), false))
                .isEqualTo("delete y, put x abc");
    }
}
