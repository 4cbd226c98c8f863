// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.mutants.generated.Classification.Status;
import io.multiraft.grader.mutants.generated.MutationResult.Outcome;
import io.multiraft.grader.skeleton.Skeleton.ReferenceFile;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutationsTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final String SOURCE = """
            class Log {
                int given() { return 1 + 2; }
                void scan(int[] terms) {
                    // region 1B: scan the terms
                    for (int term : terms) {
                        if (term < last) { continue; } // 任期
                        last = term + 1;
                        context.trace("seen", term + 1);
                    }
                    // endregion
                }
            }
            """;

    @TempDir
    private Path folder;

    private static List<Mutation> mutationsOf(String source) {
        List<String> lines = source.lines().map(String::strip).toList();
        BitSet region = new BitSet();
        region.set(lines.indexOf("// region 1B: scan the terms") + 2, lines.indexOf("// endregion") + 1);
        return Mutations.of(new ReferenceFile("lab1/Log.java", source, region));
    }

    @Test
    void onlyWhatStudentsWriteIsChanged() {
        List<Mutation> mutations = mutationsOf(SOURCE);
        assertThat(mutations)
                .extracting(Mutation::description)
                .containsExactly(
                        "term < last  =>  !(term < last)",
                        "term < last  =>  false",
                        "term < last  =>  true",
                        "term < last  =>  term <= last",
                        "continue;  =>  break;",
                        "last = term + 1;  =>  {}",
                        "term + 1  =>  term - 1",
                        "1  =>  0");
        assertThat(mutations).extracting(Mutation::step).containsOnly("1B");
        assertThat(mutations.get(7).mutatedSource()).isEqualTo(SOURCE.replace("= term + 1", "= term + 0"));
    }

    @Test
    void aCommentAssignsAWholeStatementToALaterStep() {
        assertThat(mutationsOf(SOURCE.replace("{ continue;", "{ // 1E, 1G\n continue;")))
                .extracting(Mutation::step)
                .containsExactly("1E", "1E", "1E", "1E", "1E", "1B", "1B", "1B");
    }

    @Test
    void idsSurviveMovedLinesAndWindowsLineEnds() {
        List<Mutation> moved = mutationsOf(("\n\n" + SOURCE).replace("\n", "\r\n"));
        assertThat(moved.stream().map(Mutation::id))
                .doesNotHaveDuplicates()
                .isEqualTo(mutationsOf(SOURCE).stream().map(Mutation::id).toList());
        assertThat(moved.get(4).description()).isEqualTo("continue;  =>  break;");
    }

    @Test
    void idsSurviveNewComments() {
        assertThat(mutationsOf(SOURCE.replace("(", "(/* new */")).stream().map(Mutation::id))
                .isEqualTo(mutationsOf(SOURCE).stream().map(Mutation::id).toList());
    }

    @Test
    void everyClassifiedMutantStillExists() {
        Set<String> ids = Mutations.of(HOME).stream()
                .map(each -> each.lab() + " " + each.id())
                .collect(Collectors.toSet());
        for (String lab : List.of("lab1", "lab2", "lab3", "lab4")) {
            Classification survivors = Classification.read(HOME, Optional.empty(), lab);
            assertThat(survivors.classes().keySet())
                    .isNotEmpty()
                    .filteredOn(id -> !ids.contains(lab + " " + id))
                    .as("survivors of %s whose code has changed, or belongs to another lab; remove their lines", lab)
                    .isEmpty();
        }
    }

    @Test
    void theClassDecidesWhatAResultMeans() {
        Path file = folder.resolve("lab1.txt");
        FileAccess.write(file, "\uFEFF# comment\r\na allowed slower\r\n\r\nb\thole\tnot found yet\r\n");
        Classification classes = Classification.read(file);
        assertThat(List.of(
                        new MutationResult("a", Outcome.SURVIVED, ""),
                        new MutationResult("a", Outcome.KILLED, "test"),
                        new MutationResult("b", Outcome.SURVIVED, ""),
                        new MutationResult("b", Outcome.KILLED, "test"),
                        new MutationResult("c", Outcome.SURVIVED, "")))
                .extracting(classes::statusOf)
                .containsExactly(Status.ALLOWED, Status.BLAMED, Status.HOLE, Status.KILLED, Status.NEW);

        FileAccess.write(file, "a allowed slower\nb equivalent\n");
        assertThatThrownBy(() -> Classification.read(file)).hasMessageContaining("lab1.txt:2: write the id");
    }

    @Test
    void aJournalHasTheWholeResultsOfAllRunsWithItsName() {
        MutationResult first = new ResultLog(folder, "seed1").add(new MutationResult("a", Outcome.KILLED, "test"));
        new ResultLog(folder, "seed1-schedules5").add(new MutationResult("b", Outcome.SURVIVED, ""));
        FileAccess.write(folder.resolve("seed1.interrupted.jsonl"), "{\"id\":\"c\",\"outc");
        ResultLog resumed = new ResultLog(folder, "seed1");
        assertThat(resumed.find("a")).contains(first);
        assertThat(resumed.find("b")).isEmpty();
        assertThat(resumed.find("c")).isEmpty();
    }
}
