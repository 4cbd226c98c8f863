// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.digest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.host.rpc.DigestReply.State;
import io.multiraft.storage.Durability;
import io.multiraft.storage.Keys;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.Storage;
import io.multiraft.storage.WriteBatch;
import org.junit.jupiter.api.Test;

class DigestJobTest {
    private final DigestJob job = new DigestJob(7);

    @Test
    void muchDataIsReadInShortSlices() {
        Storage storage = new MemoryStorage(MemoryStorage.Image.EMPTY);
        ByteString value = ByteString.copyFrom(new byte[300_000]);
        for (long key = 0; key < 20; key++) {
            storage.write(Durability.RELAXED, WriteBatch.put("data", Keys.ofLong(key), value));
        }
        job.beginIfDue(7, () -> storage.scan("data"));
        int slices = 0;
        while (job.isReading()) {
            job.readSlice();
            slices++;
        }
        assertThat(slices).isEqualTo(10);
        assertThat(job.reply().getState()).isEqualTo(State.DONE);
    }

    @Test
    void anExceptionOfTheCodeIsReportedAndDoesNotStopTheServer() {
        job.beginIfDue(7, () -> {
            throw new UnsupportedOperationException("no scans");
        });
        assertThat(job.reply().getState()).isEqualTo(State.FAILED);
        assertThat(job.reply().getFailure()).contains("no scans");
    }
}
