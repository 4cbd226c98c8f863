// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WindowsCommandLineTest {
    @Test
    void quotesGroupWordsAndWildcardsStay() {
        assertThat(WindowsCommandLine.split(" kv  put \"北 京\"\t\"\" * --data=\"C:\\a b\" "))
                .containsExactly("kv", "put", "北 京", "", "*", "--data=C:\\a b");
        assertThat(WindowsCommandLine.split("")).isEmpty();
    }

    @Test
    void backslashesAreEscapesOnlyBeforeAQuote() {
        assertThat(WindowsCommandLine.split("\\\\server\\share \"C:\\a b\\\\\" {\\\"k\\\":1} x\\\\\\\"y \"a\"\"b\""))
                .containsExactly("\\\\server\\share", "C:\\a b\\", "{\"k\":1}", "x\\\"y", "a\"b");
    }
}
