// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the documentation. Every link must have a target. If the text of a link is a type or method, that name must
 * occur in the linked Java file.
 *
 * <p>A code block that follows a comment {@code <!-- include FILE SNIPPET -->} must match the lines of that source file
 * between {@code // snippet SNIPPET} and {@code // end}. With {@code -Dhandouts=update}, the test updates the blocks
 * instead.
 */
class DocumentsTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final Pattern INCLUDE =
            Pattern.compile("<!-- include (\\S+) (\\S+) -->\n```java\n(.*?)```\n", Pattern.DOTALL);

    /** A link to a Java file whose text is the name of a type or method, for example {@code RaftNode.propose}. */
    private static final Pattern CODE_LINK = Pattern.compile("\\[`([\\w.]+)`\\]\\(([^)\\s]+\\.java)\\)");

    /** The output of builds, and the libraries of the site. */
    private static final Pattern GENERATED = Pattern.compile("[/\\\\](target|node_modules)[/\\\\]");

    static final Pattern FENCED = Pattern.compile("^```.*?^```", Pattern.DOTALL | Pattern.MULTILINE);

    static List<Path> documents() throws IOException {
        List<Path> documents = new ArrayList<>();
        try (Stream<Path> top = Files.list(HOME)) {
            for (Path folder : top.filter(each -> !each.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList()) {
                try (Stream<Path> files = Files.find(
                        folder, 4, (file, about) -> file.toString().endsWith(".md") && about.isRegularFile())) {
                    files.filter(file -> !GENERATED
                                    .matcher(HOME.relativize(file).toString())
                                    .find())
                            .sorted()
                            .forEach(documents::add);
                }
            }
        }
        return documents;
    }

    @ParameterizedTest
    @MethodSource("documents")
    void codeBlocksMatchTheirSourceFiles(Path document) throws IOException {
        String text = Files.readString(document);
        String expected = INCLUDE.matcher(text).replaceAll(included -> Matcher.quoteReplacement(withSnippet(included)));
        if ("update".equals(System.getProperty("handouts"))) {
            Files.writeString(document, expected);
        }
        assertThat(Files.readString(document))
                .as("to update %s, run this test with -Dhandouts=update", document)
                .isEqualTo(expected);
        assertThat(count("<!-- include", text))
                .as("every include comment must precede a Java code block")
                .isEqualTo(INCLUDE.matcher(text).results().count());
    }

    @Test
    void theHandoutOfLab1ShowsItsFirstTaskWithin900Words() throws IOException {
        String handout = Files.readString(HOME.resolve("docs/lab1-raft.md"));
        String before = handout.substring(0, handout.indexOf("### 1A, task 1 "));
        String visible = before.replaceAll("(?s)</summary>.*?</details>", " ");
        assertThat(before).contains("## The contract");
        assertThat(Pattern.compile("\\S+").matcher(visible).results().count()).isLessThanOrEqualTo(900);
    }

    private static long count(String what, String text) {
        return Pattern.compile(Pattern.quote(what)).matcher(text).results().count();
    }

    private static String withSnippet(MatchResult included) {
        String file = included.group(1);
        String name = included.group(2);
        try {
            String source = Files.readString(HOME.resolve(file));
            Matcher snippet = Pattern.compile(
                            "^ *// snippet " + Pattern.quote(name) + "\n(.*?)^ *// end$",
                            Pattern.DOTALL | Pattern.MULTILINE)
                    .matcher(source);
            assertThat(snippet.find()).as("snippet %s in %s", name, file).isTrue();
            return "<!-- include " + file + " " + name + " -->\n```java\n"
                    + snippet.group(1).stripTrailing().stripIndent() + "\n```\n";
        } catch (IOException e) {
            throw new IllegalStateException("there is no " + file, e);
        }
    }

    @ParameterizedTest
    @MethodSource("documents")
    void everyLinkHasATarget(Path document) throws IOException {
        DocumentLinks.assertThatAllHaveTargets(document);
    }

    @ParameterizedTest
    @MethodSource("documents")
    void linkedJavaFilesContainTheNamedCode(Path document) throws IOException {
        String text = FENCED.matcher(Files.readString(document)).replaceAll("");
        for (MatchResult link : CODE_LINK.matcher(text).results().toList()) {
            String source = Files.readString(document.resolveSibling(link.group(2)));
            for (String name : link.group(1).split("\\.", -1)) {
                assertThat(Pattern.compile("\\b" + name + "\\b").matcher(source).find())
                        .as("%s in %s: %s must occur in the linked file", link.group(1), document, name)
                        .isTrue();
            }
        }
    }
}
