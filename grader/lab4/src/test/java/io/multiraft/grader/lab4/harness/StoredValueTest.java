// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.harness.ExecutedWrite.StoredValue;
import org.junit.jupiter.api.Test;

class StoredValueTest {
    private static StoredValue stored(String value) {
        return StoredValue.of(ByteString.copyFromUtf8(value));
    }

    @Test
    void aShortValueIsShownInFull() {
        assertThat(stored("1.1;1.2;1.3;1.4;1.5;1.6;1.7;")).hasToString("\"1.1;1.2;1.3;1.4;1.5;1.6;1.7;\"");
    }

    @Test
    void aLongValueShowsWhatWasAppendedLast() {
        assertThat(stored("1.1;".repeat(50) + "2.7;").toString()).endsWith("1.1;2.7;\" (204 bytes)");
    }

    @Test
    void aPaddedValueShowsWhatWasPut() {
        assertThat(stored("p3.1;" + " ".repeat(500) + "2.7;")).hasToString("\"p3.1; …2.7;\" (509 bytes)");
    }
}
