// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.base.Suppliers;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.probe.SourceCode;
import io.multiraft.grader.skeleton.Skeleton;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Tells the methods that came with the skeleton from those that a student has written or changed. */
public final class GivenCode {
    /** Takes every method for a student's. */
    public static final GivenCode NONE = new GivenCode(Map::of);

    private static final Map<Path, GivenCode> OF_REPOSITORIES = new ConcurrentHashMap<>();
    private static final Pattern TODO = Pattern.compile("// TODO \\d[A-Z].*");

    private final Supplier<Map<String, String>> skeleton;
    private final Map<String, String> tokensOfFiles = new ConcurrentHashMap<>();

    /** {@code skeleton} returns the text of each file by its path. */
    GivenCode(Supplier<Map<String, String>> skeleton) {
        this.skeleton = Suppliers.memoize(skeleton::get);
    }

    /** The code that the students of this repository have started with. */
    public static GivenCode of(Path repository) {
        return OF_REPOSITORIES.computeIfAbsent(repository, home -> new GivenCode(() -> skeletonOf(home)));
    }

    private static Map<String, String> skeletonOf(Path repository) {
        try {
            return Skeleton.allFiles(repository);
        } catch (UncheckedIOException | IllegalArgumentException e) {
            return Map.of(); // a damaged skeleton must not cost the page; it only folds less
        }
    }

    /** Whether the skeleton's version of {@code file} has this code, apart from comments and layout, and no task in it. */
    boolean contains(SourceCode file, String code) {
        String name = "/lab" + file.lab() + file.path().substring(file.path().lastIndexOf('/'));
        return tokensOfFiles
                .computeIfAbsent(name, this::tokensOfFile)
                .contains(tokensOf(code, /* marksTasks= */ false));
    }

    private String tokensOfFile(String name) {
        return skeleton.get().entrySet().stream()
                .filter(file -> file.getKey().endsWith(name))
                .map(file -> tokensOf(file.getValue(), /* marksTasks= */ true))
                .collect(Collectors.joining());
    }

    private static String tokensOf(String code, boolean marksTasks) {
        StringBuilder tokens = new StringBuilder(" ");
        for (JavaTokens.Token token : JavaTokens.of(code)) {
            boolean counts = token.isComment()
                    ? marksTasks && TODO.matcher(token.text()).matches()
                    : !token.text().isEmpty();
            if (counts) {
                tokens.append(token.text()).append(' ');
            }
        }
        return tokens.toString();
    }
}
