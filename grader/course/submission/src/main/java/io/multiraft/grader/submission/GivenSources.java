// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.JavaTokens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The source files of the given code. The grader uses its own copy of them, so a change has no effect on a grade. */
public final class GivenSources {
    private static final Pattern SOURCE =
            Pattern.compile("lab\\d-\\w+/src/main/(?!java/io/multiraft/lab\\d/).*\\.(java|proto)");

    private static final Pattern IMPORT = Pattern.compile(" import [^;]*+;?");

    private GivenSources() {}

    /**
     * Whether {@code name}, the path of a file in a repository, is the name of a source file that students must not
     * change.
     */
    public static boolean isGivenSource(String name) {
        return SOURCE.matcher(name).matches() && !SolutionFiles.isLeftover(name);
    }

    /** The same for a repository that is in any folder of a submission. */
    static boolean isGivenSourceInAnyFolder(String path) {
        return isGivenSource(inRepository(path));
    }

    private static String inRepository(String path) {
        return path.replaceFirst("^.*/(?=lab\\d-\\w+/src/main/)", "");
    }

    /**
     * The given source files among {@code submitted} files that differ from the original in the repository {@code
     * home}. The submission may contain the student's repository in any folder.
     *
     * @param labs the labs whose given code is compared
     */
    static List<String> changedIn(SortedMap<String, byte[]> submitted, Path home, List<String> labs) {
        List<String> changed = new ArrayList<>();
        submitted.forEach((path, content) -> {
            String name = inRepository(path);
            Path original = home.resolve(name);
            if (isGivenSource(name)
                    && labs.contains(name.substring(0, name.indexOf('-')))
                    && Files.isRegularFile(original)
                    && !haveSameCode(FileAccess.readBytes(original), content)
                    && !ReleasedFiles.contains(content)) {
                changed.add(name);
            }
        });
        return changed;
    }

    /** Whether two versions of a source file differ at most in their comments and their layout. */
    public static boolean haveSameCode(byte[] one, byte[] other) {
        return Arrays.equals(one, other) || codeOf(one).equals(codeOf(other));
    }

    /** A source file without its comments and its layout, which includes the order of the imports. */
    private static String codeOf(byte[] source) {
        String tokens = JavaTokens.of(TextFile.decode(source).text()).stream()
                .filter(token -> !token.isComment() && !token.text().isEmpty())
                .map(token -> token.text().stripIndent()) // a text block has several lines
                .collect(Collectors.joining(" ", " ", ""));
        return IMPORT.matcher(tokens).results().map(MatchResult::group).sorted().collect(Collectors.joining())
                + IMPORT.matcher(tokens).replaceAll("");
    }
}
