// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StringLiteralsTest {
    @Test
    void onlyLiteralsAreTheWordsOfTheCode(@TempDir Path folder) {
        FileAccess.write(
                folder.resolve("Client.java"),
                "// the leader has changed\nString reason = n + \" attempts\" + \"; no reply from \" + server;");

        List<String> left = StringLiterals.in(Stream.of(folder))
                .without(List.of("attempts; no reply from", "the leader has changed", "attempts; no leader"));

        assertThat(left).containsExactly("the leader has changed", "attempts; no leader");
    }

    @Test
    void aClauseMayContinueInAnotherLiteralOrWithALetter(@TempDir Path folder) {
        FileAccess.write(folder.resolve("Groups.java"), "\" has the address \" + a; \"but \" + \"it was refused\";");

        List<String> left = StringLiterals.in(Stream.of(folder))
                .without(
                        List.of("has the address x", "but it was refused", "has the address twice", "but was refused"));

        assertThat(left).containsExactly("has the address twice", "but was refused");
    }
}
