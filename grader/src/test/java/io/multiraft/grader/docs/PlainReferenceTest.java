// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.GraderSources.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.skeleton.Skeleton;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The pages for readers show classes as {@code skeleton --up-to} writes them, without markers. A code block has the
 * class that the heading above it begins with. With {@code -Dhandouts=update}, the test writes these blocks.
 */
class PlainReferenceTest {
    private static final Pattern CLASS_SECTION = Pattern.compile("(?ms)^(#+ (\\w+):[^#]*?^```java\n).*?^```$");

    /** The marker that says which step adds a line. */
    private static final Pattern STEP_OF_LINE = Pattern.compile("(?m) // \\d[A-Z](, \\d[A-Z])*$");

    @ParameterizedTest
    @CsvSource({"solutions/RaftNode.md, lab1, 1D", "solutions/ShardKv.md, lab4, 4D"})
    void aPageShowsTheReferenceAfterTheLastRequiredStep(String name, String lab, String step) {
        Map<String, String> files = Skeleton.upTo(step, HOME, lab).files();
        String page = GraderSources.read(name);
        String expected = CLASS_SECTION.matcher(page).replaceAll(section -> {
            String file = files.get("src/main/java/io/multiraft/" + lab + "/" + section.group(2) + ".java");
            return Matcher.quoteReplacement(
                    section.group(1) + STEP_OF_LINE.matcher(file).replaceAll("") + "```");
        });
        assertThat(expected).containsPattern(CLASS_SECTION).doesNotContainPattern("// (region|before \\d)");
        GraderSources.assertIsUpToDate(HOME.resolve(name), expected);
    }
}
