// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Cleans up a Java source file from which lines were removed: fixes its imports and deletes superfluous blank lines. It
 * only works on formatted source code.
 */
final class SourceCleanup {
    private static final String TODO_EXCEPTION_IMPORT = "import io.multiraft.node.TodoException;";

    /** A comment line that contains no Javadoc tag. The types that it mentions need no import. */
    private static final Pattern PROSE = Pattern.compile("(?m)^ *(?:/\\*\\*|\\*|//)(?!.*@).*$");

    private static final Pattern WORD = Pattern.compile("\\w+");

    private SourceCleanup() {}

    /** Cleans up the source file that consists of {@code lines}, and returns its text. */
    static String cleanUp(List<String> lines) {
        List<String> rest = new ArrayList<>();
        SortedSet<String> imports = new TreeSet<>(Comparator.comparing(line -> line.replace(";", "")));
        for (String line : lines) {
            (line.startsWith("import ") ? imports : rest).add(line);
        }
        String code = PROSE.matcher(String.join("\n", rest)).replaceAll("");
        Set<String> words = WORD.matcher(code).results().map(MatchResult::group).collect(Collectors.toSet());
        if (words.contains("TodoException") && !code.contains("package io.multiraft.node;")) {
            imports.add(TODO_EXCEPTION_IMPORT);
        }
        imports.removeIf(line -> !words.contains(simpleName(line)));
        return withoutExtraBlankLines(withImports(rest, imports));
    }

    private static String simpleName(String importLine) {
        return importLine.substring(importLine.lastIndexOf('.') + 1, importLine.length() - 1);
    }

    private static List<String> withImports(List<String> rest, SortedSet<String> imports) {
        List<String> all = new ArrayList<>();
        for (String line : rest) {
            all.add(line);
            if (line.startsWith("package ") && !imports.isEmpty()) {
                all.add("");
                all.addAll(imports);
                all.add("");
            }
        }
        return all;
    }

    /** Removes blank lines that follow another one, precede a closing brace or end the file. */
    private static String withoutExtraBlankLines(List<String> lines) {
        StringBuilder text = new StringBuilder();
        boolean blank = false;
        for (String line : lines) {
            if (line.isBlank()) {
                blank = true;
                continue;
            }
            if (blank && !line.strip().equals("}")) {
                text.append('\n');
            }
            text.append(line).append('\n');
            blank = false;
        }
        return text.toString();
    }
}
