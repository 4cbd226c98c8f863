// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
            OLD,
            NEW,
            declarations(OLD, NEW)::isRename,
            name -> Optional.ofNullable(Map.of("first", "firstIndex").get(name)));

    private static ChangedDeclarations declarations(String before, String after) {
        ChangedDeclarations declarations = new ChangedDeclarations();
        declarations.add("Log.java", before, after);
        return declarations;
    }

    @ParameterizedTest
    @CsvSource({"FAST, SLOW", "FAST, timing", "Durability.DURABLE, Durability.RELAXED", "true, false", "first(), last()"
    })
    void aReplacedUseIsNoRename(String oldUse, String newUse) {
        String template = """
                class Log {
                    int FAST, SLOW;
                    void send() {
                        %s
                        call(%s);
                    }
                    void retry() {
                        %s
                    }
                }
                """;
        String before = template.formatted("", oldUse, "");
        String after = template.formatted("int timing;", newUse, "");
        SourceUpdate replaced =
                new SourceUpdate(before, after, declarations(before, after)::isRename, name -> Optional.empty());
        assertThat(replaced.applyTo(template.formatted("", oldUse, "again(" + oldUse + ");")))
                .contains("again(" + oldUse + ");");
    }

    @Test
    void aRenamedFieldOfAMessageRenamesItsAccessors() {
        ChangedDeclarations declarations = new ChangedDeclarations();
        declarations.add("a.proto", "int64 term = 1; int64 kept_gid = 2;", "int64 term = 1; int64 next_gid = 2;");
        assertThat(declarations.isRename("getKeptGid", "getNextGid")).isTrue();
        assertThat(declarations.isRename("getTerm", "getNextGid")).isFalse();
    }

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
