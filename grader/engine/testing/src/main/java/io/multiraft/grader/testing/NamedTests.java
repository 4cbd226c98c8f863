// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.maven.surefire.api.testset.ResolvedTest;
import org.apache.maven.surefire.api.testset.TestListResolver;

/**
 * Fails the build if a name in {@code -Dtest} matches no test of the project. Surefire cannot check this, because it sees
 * one module at a time.
 */
@SuppressWarnings("deprecation") // Surefire 3.5 still matches the names with ResolvedTest
public final class NamedTests {
    private static final Pattern MODULE = Pattern.compile("(?<=<module>)[^<]+");
    private static final Pattern METHOD = Pattern.compile("\\w+(?=\\()");
    private static final Pattern SUPERTYPE = Pattern.compile("class \\w+ (?:extends|implements) (\\w+)");

    /** The source files, by the names of their class files. */
    private final Map<String, Path> sources = new HashMap<>();

    private NamedTests(Path home) throws IOException {
        for (String module :
                find(MODULE, home.resolve("pom.xml")).map(MatchResult::group).toList()) {
            Path root = home.resolve(module).resolve("src/test/java");
            if (Files.isDirectory(root)) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.filter(file -> file.toString().endsWith(".java"))
                            .forEach(file -> sources.put(
                                    root.relativize(file)
                                            .toString()
                                            .replace('\\', '/')
                                            .replaceAll("java$", "class"),
                                    file));
                }
            }
        }
    }

    /** Takes the root of the repository and the value of {@code -Dtest}. */
    public static void main(String[] arguments) throws IOException {
        NamedTests tests = new NamedTests(Path.of(arguments[0]));
        String withoutNestedClasses = Objects.toString(arguments[1], "").replaceAll("\\$[\\w*]+", "");
        for (ResolvedTest name : new TestListResolver(withoutNestedClasses).getIncludedPatterns()) {
            if (!tests.has(name)) {
                throw new IllegalArgumentException("No test matches " + name + ". Correct the name in -Dtest");
            }
        }
    }

    private boolean has(ResolvedTest name) {
        return sources.keySet().stream()
                .filter(type -> name.matchAsInclusive(type, null))
                .anyMatch(type -> !name.hasTestMethodPattern()
                        || methodsOf(sources.get(type)).anyMatch(method -> name.matchAsInclusive(type, method)));
    }

    /** The methods that occur in {@code file} and in the files of its direct supertypes. */
    private Stream<String> methodsOf(Path file) {
        Stream<Path> supertypes = find(SUPERTYPE, file)
                .flatMap(type -> sources.values().stream().filter(other -> other.endsWith(type.group(1) + ".java")));
        return Stream.concat(Stream.of(file), supertypes)
                .flatMap(each -> find(METHOD, each))
                .map(MatchResult::group);
    }

    private static Stream<MatchResult> find(Pattern pattern, Path file) {
        try {
            return pattern.matcher(Files.readString(file)).results();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
