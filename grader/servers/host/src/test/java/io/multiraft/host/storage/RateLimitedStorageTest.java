// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.storage.Durability;
import io.multiraft.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RateLimitedStorageTest {
    @Test
    void aCommitWaitsForItsOwnBytes(@TempDir Path folder) throws DataDirectoryException {
        List<Long> sleptNanos = new ArrayList<>();
        LevelDbStorage disk = LevelDbStorage.open(folder, new NodeIdentity("kv", "1"), warning -> {});
        try (DurableStorage storage = new RateLimitedStorage(disk, 100_000, sleptNanos::add)) {
            storage.write(
                    Durability.DURABLE,
                    WriteBatch.put("data", ByteString.EMPTY, ByteString.copyFrom(new byte[50_000])));
            storage.commit();
            storage.commit();
        }
        assertThat(sleptNanos.get(0)).isBetween(500_000_000L, 505_000_000L);
        assertThat(sleptNanos.get(1)).isZero();
    }
}
