// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.GraderSources.HOME;

import io.multiraft.grader.skeleton.Skeleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The page for readers shows {@code RaftNode} as {@code skeleton --up-to 1D} writes it, without markers. With {@code
 * -Dhandouts=update}, the test writes the code block of the page.
 */
class PlainRaftNodeTest {
    private static final Path PAGE = HOME.resolve("solutions/RaftNode.md");
    private static final String BEGINNING_OF_CODE = "```java\n";

    /** The marker that says which step adds a line. */
    private static final Pattern STEP_OF_LINE = Pattern.compile("(?m) // \\d[A-Z](, \\d[A-Z])*$");

    @Test
    void thePageShowsTheReferenceAfterStep1D() throws IOException {
        String file = Skeleton.upTo("1D", HOME, "lab1").files().get("src/main/java/io/multiraft/lab1/RaftNode.java");
        String code = STEP_OF_LINE.matcher(file).replaceAll("");
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(BEGINNING_OF_CODE)) + BEGINNING_OF_CODE + code + "```\n";
        GraderSources.assertIsUpToDate(PAGE, expected);
    }
}
