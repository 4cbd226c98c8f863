// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The methods in a source file. They are found by their usual layout and not by a compiler, so that this also works for
 * code that does not compile.
 */
public final class SourceMethods {
    /** The beginning of a declaration: types and modifiers, the name, and a parenthesis. */
    private static final Pattern DECLARATION = Pattern.compile(
            "^\\s*(?!(?:return|throw|new|else|assert|yield)\\b)((?:[\\w<>\\[\\],.?&]++\\s++)*+)(\\w+)\\((?!.*;$).*");

    private static final Set<String> KEYWORDS = Set.of("if", "for", "while", "switch", "catch", "synchronized", "try");

    private static final Pattern TODO_EXCEPTION = Pattern.compile(
            "new\\s+TodoException\\(\\s*\"(\\d[A-Z])\"\\s*,\\s*((?:\"(?:[^\"\\\\]|\\\\.)*+\"[\\s+]*+)++)\\)");
    private static final Pattern TODO_COMMENT = Pattern.compile("//\\s*TODO (\\d[A-Z])\\b(.*)");

    /** These limits are far above what honest code needs. They bound the time and memory for any file. */
    private static final int MAX_MARKERS = 100;

    private static final int MAX_LINE_LENGTH = 1_000;
    private static final int MAX_COMMENT_LINES = 100;

    /**
     * A method that is still to be written.
     *
     * @param step the step in which students write it
     * @param line the number of the line that marks it as unwritten
     * @param name class and name, for example {@code RaftNode.requestVote}
     * @param instruction what the method must do; empty if this is unknown
     * @param throwsException whether a {@code TodoException} marks it, and not only a comment
     */
    public record UnwrittenMethod(
            String step, Path file, int line, String name, String instruction, boolean throwsException) {
        /** The place in the form {@code File.java:LINE}. */
        public String place() {
            return file.getFileName() + ":" + line;
        }

        /** The instruction in the reader's language. */
        public String shownInstruction() {
            return TodoTexts.of(instruction).shown();
        }
    }

    private final Path file;
    private final String text;
    private final List<String> lines;
    private final String className;

    /** The name of each method, by the number of the line in which its declaration begins. */
    private final Supplier<NavigableMap<Integer, String>> declarations = Suppliers.memoize(this::findDeclarations);

    /** The methods in {@code file}. */
    public SourceMethods(Path file) {
        this(file, TextFile.decode(FileAccess.readBytes(file)).text());
    }

    /** The methods of a file that has, or will have, this text. */
    SourceMethods(Path file, String text) {
        this.text = text;
        this.file = file;
        this.lines = text.lines()
                .map(line -> Ascii.truncate(line, MAX_LINE_LENGTH, ""))
                .toList();
        this.className = file.getFileName().toString().replace(".java", "");
    }

    /** The marked methods of a lab that its design may need, in the order of the files. {@link Gaps} tells which count. */
    public static List<UnwrittenMethod> unwrittenMethods(SourceTree tree) {
        List<UnwrittenMethod> marked = markedMethods(tree);
        List<UnwrittenMethod> unneeded = StubsForPulling.unneededAmong(marked, tree);
        return marked.stream().filter(gap -> !unneeded.contains(gap)).toList();
    }

    static List<UnwrittenMethod> markedMethods(SourceTree tree) {
        return tree.files().stream()
                .flatMap(file -> new SourceMethods(file).unwrittenMethods().stream())
                .toList();
    }

    /** All marked methods in the repository {@code home}. */
    public static List<UnwrittenMethod> unwrittenMethods(Path home) {
        return packagesOfStudent(home)
                .flatMap(tree -> unwrittenMethods(tree).stream())
                .toList();
    }

    private static Stream<SourceTree> packagesOfStudent(Path home) {
        return Stream.of(Layer.values())
                .map(layer -> SourceTree.ofStudent(home, layer))
                .distinct();
    }

    List<UnwrittenMethod> unwrittenMethods() {
        List<UnwrittenMethod> unwritten = new ArrayList<>();
        for (MatchResult found : markers(TODO_EXCEPTION, withoutComments())) {
            String instruction =
                    found.group(2).replaceAll("\"\\s*\\+\\s*\"", "").replaceAll("^\"|\"\\s*$", "");
            unwritten.add(unwrittenMethod(found, instruction, /* throwsException= */ true));
        }
        for (MatchResult found : markers(TODO_COMMENT, text)) {
            String words = found.group(2).strip(); // only a translated skeleton has some
            String instruction = TodoTexts.find(words).isPresent() ? words : summaryAbove(found);
            unwritten.add(unwrittenMethod(found, instruction, /* throwsException= */ false));
        }
        unwritten.sort((one, other) -> Integer.compare(one.line(), other.line()));
        return unwritten;
    }

    /** Whether the code has this identifier, outside of comments and literals. */
    boolean mentions(String identifier) {
        return text.contains(identifier)
                && JavaTokens.of(text).stream().anyMatch(token -> token.text().equals(identifier));
    }

    /** The text with blanks in place of the comments, in which students often keep a marker that they have replaced. */
    private String withoutComments() {
        if (!TODO_EXCEPTION.matcher(text).find()) {
            return text;
        }
        StringBuilder code = new StringBuilder();
        for (JavaTokens.Token token : JavaTokens.of(text)) {
            code.append(token.spaceBefore())
                    .append(token.isComment() ? " ".repeat(token.text().length()) : token.text());
        }
        return code.toString();
    }

    private static List<MatchResult> markers(Pattern marker, String source) {
        return marker.matcher(source).results().limit(MAX_MARKERS).toList();
    }

    private UnwrittenMethod unwrittenMethod(MatchResult marker, String instruction, boolean throwsException) {
        int line = lineOf(marker);
        String method = Optional.ofNullable(declarations.get().lowerEntry(line))
                .map(Map.Entry::getValue)
                .filter(name -> !name.equals(className)) // a constructor has the name of its class
                .map(name -> className + "." + name)
                .orElse(className);
        return new UnwrittenMethod(
                marker.group(1), file, line, method, TodoTexts.of(instruction).toString(), throwsException);
    }

    private int lineOf(MatchResult match) {
        return 1 + CharMatcher.is('\n').countIn(text.substring(0, match.start()));
    }

    private NavigableMap<Integer, String> findDeclarations() {
        NavigableMap<Integer, String> methods = new TreeMap<>();
        for (int line = 1; line <= lines.size(); line++) {
            Matcher found = DECLARATION.matcher(lines.get(line - 1));
            if (found.matches()
                    && !KEYWORDS.contains(found.group(2))
                    && (!found.group(1).isEmpty() || found.group(2).equals(className))) {
                methods.put(line, found.group(2));
            }
        }
        return methods;
    }

    /** The first sentence of the comment above the method that contains {@code marker}. */
    private String summaryAbove(MatchResult marker) {
        int end = Objects.requireNonNullElse(declarations.get().lowerKey(lineOf(marker)), 1) - 1;
        while (end > 0 && lines.get(end - 1).strip().startsWith("@")) {
            end--;
        }
        if (end == 0 || !lines.get(end - 1).strip().endsWith("*/")) {
            return "";
        }
        int begin = end;
        while (begin > Math.max(1, end - MAX_COMMENT_LINES)
                && !lines.get(begin - 1).strip().startsWith("/**")) {
            begin--;
        }
        String comment = lines.subList(begin - 1, end).stream()
                .map(line ->
                        line.replaceAll("^\\s*(/\\*\\*|\\*(?!/))|\\*/\\s*$", "").strip())
                .collect(Collectors.joining(" "))
                .strip();
        return Ascii.truncate(comment, MAX_LINE_LENGTH, "")
                .replaceAll("\\{@\\w+ #?([^}]*)}", "$1")
                .replaceAll("(?s)(\\.( |$)|。| @param).*", "");
    }

    /**
     * Where the student's code in the repository {@code home} declares {@code method}, in the form {@code FILE:LINE}.
     *
     * @param method class and name, for example {@code RaftNode.requestVote}
     */
    public static Optional<String> locate(Path home, String method) {
        String[] classAndName = method.split("\\.", 2);
        return packagesOfStudent(home)
                .flatMap(tree -> tree.files().stream())
                .filter(file -> file.endsWith(classAndName[0] + ".java"))
                .flatMap(file -> new SourceMethods(file)
                        .declarations.get().entrySet().stream()
                                .filter(declaration -> declaration.getValue().equals(classAndName[1]))
                                .map(declaration -> home.relativize(file) + ":" + declaration.getKey()))
                .findFirst();
    }
}
