// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.kv.KvResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckedLoadTest {
    private static KvResult found(String value) {
        return new KvResult.Found(ByteString.copyFromUtf8(value));
    }

    @Test
    void aWriteIsLostIfItsKeyHasAnOlderValueOrNone() {
        assertThat(List.of(found("6"), found("other"), new KvResult.NoSuchKey()))
                .allMatch(result -> CheckedLoad.isLost(7, result));
    }

    @Test
    void aLaterWriteOrAReadWithoutAResultProvesNoLoss() {
        assertThat(List.of(found("7"), found("8"), new KvResult.GaveUp("")))
                .noneMatch(result -> CheckedLoad.isLost(7, result));
    }
}
