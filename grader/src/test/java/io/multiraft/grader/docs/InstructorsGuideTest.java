// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class InstructorsGuideTest {
    private static final Pattern FILE_OF_CLASS =
            Pattern.compile("(?:--(?:to|csv|html|xlsx|gradebook|roster|seed-file)|class grade \\w+) (\\w[\\w.]*)");

    /** These files have names, grades, code or the seed, and the guide puts them into the instructor's clone. */
    @Test
    void gitIgnoresEachFileOfAClassThatTheGuideNames() {
        List<String> ignored = FileAccess.read(GraderSources.HOME.resolve(".gitignore"))
                .lines()
                .toList();

        assertThat(FILE_OF_CLASS
                        .matcher(FileAccess.read(GraderSources.HOME.resolve("docs/instructors.md"))
                                + FileAccess.read(GraderSources.HOME.resolve("docs/special-cases.md")))
                        .results()
                        .map(found -> "/" + found.group(1)))
                .contains("/feedback.zip", "/submissions.zip", "/seed")
                .allMatch(file -> ignored.contains(file) || ignored.contains(file.replaceFirst("\\w+$", "*")));
    }
}
