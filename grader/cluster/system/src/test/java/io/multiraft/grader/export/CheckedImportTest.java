// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.storage.Keys;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The test plays the cluster. */
class CheckedImportTest implements CheckedImport.Target {
    private final Map<String, String> stored = new HashMap<>();
    private int putsUntilOutage = Integer.MAX_VALUE;

    @Override
    public CompletableFuture<KvResult> start(KvCommand command) {
        return CompletableFuture.completedFuture(execute(command));
    }

    private KvResult execute(KvCommand command) {
        String key = command.getKey().toStringUtf8();
        if (putsUntilOutage == 0) {
            return new KvResult.GaveUp("no leader");
        } else if (command.getOperation() == Operation.PUT) {
            putsUntilOutage--;
            stored.put(key, command.getValue().toStringUtf8());
            return new KvResult.Done();
        }
        return stored.containsKey(key) ? new KvResult.Found(Keys.ofText(stored.get(key))) : new KvResult.NoSuchKey();
    }

    @Override
    public KvResult await(ByteString key, Future<KvResult> result) {
        return Futures.getUnchecked(result);
    }

    /** Imports pairs of the form {@code key=value}. */
    private void importPairs(String... pairs) throws IOException {
        String lines = Stream.of(pairs)
                .map(pair -> "{\"key\":\"" + pair.replace("=", "\",\"value\":\"") + "\"}\n")
                .collect(Collectors.joining());
        try (CheckedImport puts = new CheckedImport()) {
            puts.read("f", Keys.ofText(lines).newInput(), keys -> {});
            puts.requireNoOtherValues(this, keys -> {});
            puts.writeTo(this, keys -> {});
        }
    }

    @Test
    void nothingIsWrittenIfAKeyHasAnotherValue() {
        Map<String, String> before = Map.of("same", "1", "y", "", "z", "new");
        stored.putAll(before);

        assertThatThrownBy(() -> importPairs("a=1", "same=1", "y=old", "z=new", "z=old"))
                .hasMessageContainingAll("2 keys", "y, z", "--overwrite");
        assertThat(stored).isEqualTo(before);
    }

    @Test
    void aKeyThatCannotBeReadIsNotTakenForMissing() {
        putsUntilOutage = 0;
        assertThatThrownBy(() -> importPairs("a=1")).hasMessageContainingAll("no leader", "Nothing was imported");
    }

    @Test
    void anInterruptedImportCanBeRepeatedEvenIfAKeyOccursTwice() throws IOException {
        String[] pairs = {"a=1", "=empty key", "b=", "c=3", "a=2"};
        putsUntilOutage = 2;
        assertThatThrownBy(() -> importPairs(pairs)).hasMessageContaining("after 2 of 4 keys");

        putsUntilOutage = Integer.MAX_VALUE;
        importPairs(pairs);
        assertThat(stored).isEqualTo(Map.of("", "empty key", "a", "2", "b", "", "c", "3"));
    }
}
