// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Old code, and patched copies of it, get the names and comments of the new version. */
class SourceUpdateTest {
    private static final String OLD = """
            class Log {
                // what is there
                long last() {
                    return entries.size();
                }

                void add(Entry entry) {
                    entries.add(entry);
                }
            }
            """;
    private static final String NEW = """
            class RaftLog {
                /** Index of the last entry. */
                long lastIndex() {
                    return entries.size();
                }

                void append(Entry entry) {
                    entries.add(entry);
                }
            }
            """;

    private final SourceUpdate update = new SourceUpdate(
            OLD, NEW, name -> Optional.ofNullable(Map.of("first", "firstIndex").get(name)));

    @Test
    void theOldVersionBecomesTheNewOneIfOnlyNamesAndCommentsChanged() {
        assertThat(update.base()).isEqualTo(NEW);
    }

    @Test
    void aPatchedLineKeepsItsChangeAndGetsTheNewNames() {
        assertThat(update.applyTo(OLD.replace("entries.add(entry)", "entries.add(last(), entry)")))
                .isEqualTo(NEW.replace("entries.add(entry)", "entries.add(lastIndex(), entry)"));
    }

    @Test
    void theTableOfRenamesIsUsedForNamesThatTheOldVersionDoesNotHave() {
        assertThat(update.applyTo(OLD.replace("entries.size()", "first() + 1")))
                .isEqualTo(NEW.replace("entries.size()", "firstIndex() + 1"));
    }

    @Test
    void linesThatAPatchRemovesStayRemoved() {
        assertThat(update.applyTo(OLD.replace("        entries.add(entry);\n", "")))
                .isEqualTo(NEW.replace("        entries.add(entry);\n", ""));
    }
}
