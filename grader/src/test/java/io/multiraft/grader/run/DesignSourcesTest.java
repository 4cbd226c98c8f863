// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The two other solutions of lab 4 share nothing with the skeleton, and students do not get them. */
class DesignSourcesTest {
    @ParameterizedTest
    @CsvSource({"push", "outbox"})
    void aDesignUsesNeitherTheSkeletonNorItsFormatsNorOptionalFieldsOfStatus(String name) {
        String skeleton = SourceTree.ofStudent(PatchFixture.home(), Layer.SHARD).files().stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .collect(Collectors.joining("|", "\\b(", ")\\b"));

        assertThat(Design.named(name).sources().values())
                .isNotEmpty()
                .allSatisfy(source -> assertThat(source)
                        .doesNotContainPattern(skeleton)
                        .doesNotContain(
                                "shard.group", "shard.record", "setFrom", "setFrozenCopy", "setPendingDeletions"));
    }

    /** The site contains a copy of each file to which a page links. */
    @Test
    void noPageLinksToADesign() {
        Stream<Path> pages = Stream.of("", "docs", "docs/zh", "docs/adr", "docs/dev", "lab4-shardkv")
                .flatMap(folder -> FileAccess.list(PatchFixture.home().resolve(folder)).stream())
                .filter(file -> file.toString().endsWith(".md"));

        assertThat(pages)
                .isNotEmpty()
                .noneMatch(page -> FileAccess.read(page).matches("(?s).*\\]\\([^)]*test/designs.*"));
    }
}
