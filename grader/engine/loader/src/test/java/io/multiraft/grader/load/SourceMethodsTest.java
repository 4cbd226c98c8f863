// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceMethodsTest {
    private static final String CODE = """
            package io.multiraft.lab1;

            final class Log {
                /** Creates an empty log. */
                Log() {
                    // TODO 1B
                }

                void append(
                        Entry entry, long term) {
                    if (entry == null) {
                        throw new TodoException(
                                "1B", "append " + "the \\"entry\\"");
                    }
                }

                /**
                 * Removes all entries up to {@code index}. They are not needed any more.
                 */
                @SuppressWarnings("unused")
                private Map<Long, Entry> compactTo(long index) {
                    return removeUpTo(index); // TODO 1D: also on the disk
                }
            }
            """;

    @TempDir
    private Path home;

    @Test
    void unwrittenMethodsHaveALocationAndAnInstruction() throws IOException {
        Path folder = Files.createDirectories(home.resolve("lab1-raft/src/main/java/io/multiraft/lab1"));
        Path file = Files.writeString(folder.resolve("Log.java"), CODE);
        assertThat(SourceMethods.unwrittenMethods(home))
                .containsExactly(
                        new SourceMethods.UnwrittenMethod("1B", file, 6, "Log", "Creates an empty log", false),
                        new SourceMethods.UnwrittenMethod(
                                "1B", file, 12, "Log.append", "append the \\\"entry\\\"", true),
                        new SourceMethods.UnwrittenMethod(
                                "1D", file, 22, "Log.compactTo", "Removes all entries up to index", false));
        assertThat(SourceMethods.locate(home, "Log.compactTo")).contains(home.relativize(file) + ":21");
        assertThat(SourceMethods.locate(home, "Log.removeUpTo")).isEmpty();
    }
}
