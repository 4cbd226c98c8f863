// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class WriteBatchTest {
    private static final ByteString KEY = Keys.ofText("a");

    @Test
    void everyOperationLimitsTheNamesOfKeyspaces() {
        String longest = "k".repeat(Storage.MAX_KEYSPACE_NAME_LENGTH);
        WriteBatch.Builder batch = WriteBatch.builder();
        List<Consumer<String>> operations = List.of(
                name -> batch.put(name, KEY, KEY),
                name -> batch.delete(name, KEY),
                name -> batch.deleteRange(name, KEY, KEY),
                name -> batch.replace(name, "data"),
                name -> batch.replace("data", name));
        for (Consumer<String> operation : operations) {
            assertThatCode(() -> operation.accept(longest)).doesNotThrowAnyException();
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> operation.accept(longest + "k"))
                    .withMessage("the name of a keyspace has 65 characters; at most 64 are allowed");
        }
    }
}
