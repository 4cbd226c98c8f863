// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.GraderSources.HOME;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.shard.Key2BucketID;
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
    private static final Pattern INCLUDE =
            Pattern.compile("<!-- include (\\S+) (\\S+) -->\n```java\n(.*?)```\n", Pattern.DOTALL);

    /** A link to a Java file whose text is the name of a type or method, for example {@code RaftNode.propose}. */
    private static final Pattern CODE_LINK = Pattern.compile("\\[`([\\w.]+)`\\]\\(([^)\\s]+\\.java)\\)");

    /** The output of builds, and the libraries of the site. */
    private static final Pattern GENERATED = Pattern.compile("[/\\\\](target|node_modules)[/\\\\]");

    static final Pattern FENCED = Pattern.compile("^```.*?^```", Pattern.DOTALL | Pattern.MULTILINE);

    static List<Path> documents() throws IOException {
        List<Path> documents = new ArrayList<>();
        for (Path top : FileAccess.list(HOME)) {
            if (!top.getFileName().toString().startsWith(".")) {
                try (Stream<Path> files =
                        Files.find(top, 4, (file, about) -> about.isRegularFile() && isDocument(file))) {
                    files.sorted().forEach(documents::add);
                }
            }
        }
        return documents;
    }

    private static boolean isDocument(Path file) {
        return file.toString().endsWith(".md")
                && !GENERATED.matcher(HOME.relativize(file).toString()).find();
    }

    @ParameterizedTest
    @MethodSource("documents")
    void codeBlocksMatchTheirSourceFiles(Path document) throws IOException {
        String text = Files.readString(document);
        String expected = INCLUDE.matcher(text).replaceAll(included -> Matcher.quoteReplacement(withSnippet(included)));
        GraderSources.assertIsUpToDate(document, expected);
        assertThat(Pattern.compile("<!-- include").matcher(text).results().count())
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

    private static String withSnippet(MatchResult included) {
        String file = included.group(1);
        String name = included.group(2);
        String source = GraderSources.read(file);
        Matcher snippet = Pattern.compile(
                        "^ *// snippet " + Pattern.quote(name) + "\n(.*?)^ *// end$",
                        Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(source);
        assertThat(snippet.find()).as("snippet %s in %s", name, file).isTrue();
        return "<!-- include " + file + " " + name + " -->\n```java\n"
                + snippet.group(1).stripTrailing().stripIndent() + "\n```\n";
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

    /** A new cluster gives the buckets 0 to 4 of ten to group 1. */
    @Test
    void inTheLastDemonstrationOfLab4OneKeyMovesAndAnotherStays() {
        String handout = GraderSources.read("docs/lab4-shardkv.md");
        assertThat(handout).contains("./lab config leave 1 ");
        assertThat(Pattern.compile("\\./lab kv put (\\w+) ").matcher(handout).results())
                .map(put -> Key2BucketID.of(ByteString.copyFromUtf8(put.group(1)), 10))
                .containsExactly(0, 7);
    }

    /** These files have names, grades, code or the seed, and the guide puts them into the instructor's clone. */
    @Test
    void gitIgnoresEachFileOfAClassThatTheGuideNames() {
        Pattern fileOfClass =
                Pattern.compile("(?:--(?:to|csv|html|xlsx|gradebook|roster|seed-file)|class grade \\w+) (\\w[\\w.]*)");
        String guide = GraderSources.read("docs/instructors.md") + GraderSources.read("docs/special-cases.md");
        List<String> ignored = GraderSources.read(".gitignore").lines().toList();
        assertThat(fileOfClass.matcher(guide).results().map(found -> "/" + found.group(1)))
                .contains("/feedback.zip", "/submissions.zip", "/seed")
                .allMatch(file -> ignored.contains(file) || ignored.contains(file.replaceFirst("\\w+$", "*")));
    }
}
