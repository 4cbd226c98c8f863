// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.testing.Releases;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** With {@code -Dreleased=COMMIT}, this test first adds today's given code to the list, as that of the release COMMIT. */
class GivenFilesTest {
    private static final Path LIST = SampleFiles.HOME.resolve(
            "grader/instructor/src/main/resources/io/multiraft/grader/publish/released-given-code.txt");

    @BeforeAll
    static void addTodaysCodeIfAsked() {
        String release = System.getProperty("released");
        if (release == null) {
            return;
        }
        String listed = FileAccess.read(LIST);
        List<String> hashes = Stream.of(Layer.values())
                .flatMap(layer -> GivenFiles.sources(SampleFiles.HOME, layer.module()).stream())
                .map(file -> ReleasedFiles.hashOfCode(FileAccess.readBytes(SampleFiles.HOME.resolve(file))))
                .filter(hash -> !listed.contains(hash))
                .distinct()
                .sorted()
                .toList();
        FileAccess.write(
                LIST,
                Lists.partition(hashes, 7).stream()
                        .map(line -> String.join(" ", line) + "\n")
                        .collect(Collectors.joining("", listed + "# " + release + "\n", "")));
    }

    @Test
    void theGivenCodeOfEachReleaseIsListed() throws IOException {
        assertThat(Releases.all())
                .as("releases without a section in %s; run this test with -Dreleased=COMMIT", LIST.getFileName())
                .allMatch(release -> FileAccess.read(LIST).contains("# " + release));
    }

    @Test
    void theCodeOfAnEarlierReleaseIsNoChangeEvenWithoutItsComments() {
        String name = "lab1-raft/src/main/java/io/multiraft/raft/RoleListener.java";
        String earlier = """
                package io.multiraft.raft;
                @FunctionalInterface public interface RoleListener { void onRole(long term, Role role); }
                """;

        assertThat(GivenFiles.codeOf(SampleFiles.bytes(earlier)))
                .isNotEqualTo(GivenFiles.codeOf(FileAccess.readBytes(SampleFiles.HOME.resolve(name))));
        assertThat(changed(name, earlier)).isEmpty();
        assertThat(changed(name, earlier + "class More {}")).containsExactly(name);
    }

    private static List<String> changed(String name, String source) {
        return GivenFiles.changedIn(
                new TreeMap<>(Map.of(name, SampleFiles.bytes(source))), SampleFiles.HOME, List.of("lab1"));
    }
}
