// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.multiraft.host.rpc.Author;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodeRecordTest {
    private static final Map<String, Author> REFERENCE = Map.of("raft", Author.REFERENCE, "kv", Author.REFERENCE);
    private static final Map<String, Author> OWN_STORE = Map.of("raft", Author.REFERENCE, "kv", Author.LEARNER);

    @TempDir
    private Path folder;

    private void run(Map<String, Author> code, boolean writes) throws DataDirectoryException {
        try (LevelDbStorage storage = LevelDbStorage.open(folder, new NodeIdentity("kv", "1"), notice -> {})) {
            CodeRecord.recordOrRequire(storage, code);
            if (writes) {
                storage.write(Durability.DURABLE, WriteBatch.put("data", Keys.ofText("k"), Keys.ofText("v")));
                storage.commit();
            }
        }
    }

    @Test
    void theCodeCanChangeUntilItHasStoredSomething() throws DataDirectoryException {
        run(OWN_STORE, /* writes= */ false);
        run(REFERENCE, /* writes= */ true);

        assertThatExceptionOfType(OtherCodeException.class)
                .isThrownBy(() -> run(OWN_STORE, /* writes= */ true))
                .satisfies(refusal -> assertThat(refusal.needed()).isEqualTo(Map.of("kv", Author.REFERENCE)));
        run(REFERENCE, /* writes= */ true);
    }

    @Test
    void dataOfUnknownCodeIsNotAttributedToTheCodeThatOpensItNext() throws DataDirectoryException {
        run(Map.of(), /* writes= */ true);
        run(OWN_STORE, /* writes= */ true);
        run(REFERENCE, /* writes= */ true);

        try (LevelDbStorage storage = LevelDbStorage.open(folder, new NodeIdentity("kv", "1"), notice -> {})) {
            assertThat(IdentityRecord.readOrCreate(storage).getCodeMap()).isEmpty();
        }
    }
}
