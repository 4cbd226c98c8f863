// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The string literals of the code under test. Reports and pages quote its messages, and cannot translate them. */
record StringLiterals(String literals) {
    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

    /** The literals in these files and folders. */
    static StringLiterals in(Stream<Path> sources) {
        return new StringLiterals(sources.flatMap(StringLiterals::files)
                .flatMap(file -> LITERAL.matcher(TextFile.read(file)).results())
                .map(MatchResult::group)
                .collect(Collectors.joining("\n")));
    }

    private static Stream<Path> files(Path path) {
        return Files.isDirectory(path)
                ? FileAccess.filesIn(path).stream()
                        .filter(file -> file.toString().endsWith(".java"))
                : Stream.of(path);
    }

    /** The phrases with a clause that the code lacks. It often puts a message together from several literals. */
    List<String> without(List<String> phrases) {
        return phrases.stream()
                .filter(phrase -> !Stream.of(phrase.split("[,;] ")).allMatch(this::has))
                .toList();
    }

    /** Whether the clause is in a literal, or begins in one and continues in another or with a one-letter value. */
    private boolean has(String clause) {
        return literals.contains(clause)
                || IntStream.range(1, clause.length())
                        .filter(i -> clause.charAt(i - 1) == ' ' && literals.contains(clause.substring(0, i) + '"'))
                        .anyMatch(i -> i == clause.length() - 1 || literals.contains('"' + clause.substring(i)));
    }
}
