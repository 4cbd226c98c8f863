// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.listing.rpc.KeyAndValue;
import io.multiraft.grader.listing.rpc.Page;
import io.multiraft.grader.listing.rpc.PageRequest;
import io.multiraft.kv.KvCommands;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.KvServer;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import io.multiraft.solutions.lab2.StoreFactory;
import io.multiraft.storage.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ListingStoreTest {
    private static final ByteString TAG = Keys.ofText("#");

    private final State state = new MemoryState();
    private final Map<ByteString, ByteString> expected = new HashMap<>();

    /** Renames its records, tags its values, keeps tombstones, and has a record of its own. */
    private record UnusualStore(UnaryOperator<ByteString> naming) implements Application<KvCommand> {
        @Override
        public KvCommand decode(ByteString command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ExecutionResult execute(KvCommand command, State state) {
            ByteString name = naming.apply(command.getKey());
            switch (command.getOperation()) {
                case PUT -> state.put(name, TAG.concat(command.getValue()));
                case APPEND -> state.put(name, state.get(name).orElse(TAG).concat(command.getValue()));
                case DELETE -> state.put(name, ByteString.EMPTY);
                default -> {
                    return ExecutionResult.recorded(read(command, state));
                }
            }
            state.put(Keys.ofText("last"), command.getKey());
            return ExecutionResult.recorded(ByteString.EMPTY);
        }

        @Override
        public ByteString read(KvCommand command, StateReader state) {
            return state.get(naming.apply(command.getKey()))
                    .filter(value -> !value.isEmpty())
                    .map(value -> KvReply.newBuilder().setValue(value.substring(1)))
                    .orElse(KvReply.newBuilder().setError(ErrorCode.NO_SUCH_KEY))
                    .build()
                    .toByteString();
        }
    }

    private Application<KvCommand> filled(KvStoreFactory factory) {
        Application<KvCommand> store = ListingStore.around(factory).create(KvLimits.DEFAULT);
        IntStream.range(0, 2_100).forEach(i -> expected.put(Keys.ofLong(i), Keys.ofLong(-i)));
        IntStream.range(0, 3)
                .forEach(i -> expected.put(Keys.ofText("large" + i), ByteString.copyFrom(new byte[512 << 10])));
        expected.put(ByteString.EMPTY, ByteString.EMPTY);
        expected.forEach((key, value) -> store.execute(KvCommands.command(Operation.PUT, key, value), state));
        store.execute(KvCommands.command(Operation.DELETE, Keys.ofLong(7), ByteString.EMPTY), state);
        expected.remove(Keys.ofLong(7));
        return store;
    }

    private Map<ByteString, ByteString> list(Application<KvCommand> store, int buckets) {
        List<KeyAndValue> entries = new ArrayList<>();
        new KeyLister(buckets, true, entries::addAll).list(0, get -> {
            ByteString reply = store.read(get, state);
            assertThat(reply.size()).isLessThan(1 << 20);
            return new KvResult.Found(
                    KvServer.toReply(new Outcome.Replied(reply)).getValue());
        });
        return entries.stream().collect(Collectors.toMap(KeyAndValue::getKey, KeyAndValue::getValue));
    }

    @Test
    void theReferenceIsListedInPages() {
        assertThat(list(filled(new StoreFactory()), 1)).isEqualTo(expected);
    }

    @Test
    void anotherLayoutIsListedUnlessARecordDoesNotFitIt() {
        Application<KvCommand> store =
                filled(limits -> new UnusualStore(key -> TAG.concat(key).concat(TAG)));
        assertThat(list(store, 1)).isEqualTo(expected);
        state.put(Keys.ofText("overflow"), TAG);
        assertThatThrownBy(() -> list(store, 1)).hasMessageContaining("cannot be listed");
    }

    @Test
    void aLayoutThatHidesKeysIsRefused() {
        List<UnaryOperator<ByteString>> namings = List.of(
                key -> Keys.ofText(HexFormat.of().formatHex(key.toByteArray())),
                key -> Keys.ofLong(key.size()).concat(key),
                key -> TAG.concat(key.size() > 100 ? Keys.ofLong(key.hashCode()) : key));
        assertThat(namings)
                .allSatisfy(naming -> assertThat(KeyLayout.of(limits -> new UnusualStore(naming), KvLimits.DEFAULT))
                        .isEmpty());
    }

    @Test
    void aServerWithoutTheWrapperIsNotTakenForEmpty() {
        state.put(
                ListingStore.MARKER.concat(Keys.ofLong(0)),
                Page.newBuilder().setDone(true).build().toByteString());
        assertThatThrownBy(() -> list(new StoreFactory().create(KvLimits.DEFAULT), 1))
                .hasMessageContaining("cannot list keys");
    }

    @Test
    void aStateThatShowsOtherBucketsIsNoticed() {
        assertThatThrownBy(() -> list(filled(new StoreFactory()), 2)).hasMessageContaining("other buckets");
    }

    @Test
    void anyRequestGetsAReplyThatIsNotRecorded() {
        Application<KvCommand> store = ListingStore.around(new StoreFactory()).create(KvLimits.DEFAULT);
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            ByteString request = i % 2 == 0
                    ? ByteString.copyFrom(bytes)
                    : PageRequest.newBuilder()
                            .setCursor(ByteString.copyFrom(bytes))
                            .build()
                            .toByteString();
            assertThat(store.execute(KvCommands.command(Operation.GET, TAG, ListingStore.MARKER.concat(request)), state)
                            .isRecorded())
                    .isFalse();
        }
    }
}
