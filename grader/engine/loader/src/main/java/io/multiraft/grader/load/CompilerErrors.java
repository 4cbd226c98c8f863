// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.JavaFileObject;

/** Turns the errors of the compiler into a message, and explains those whose cause it does not name. */
final class CompilerErrors {

    private static final Pattern ILLEGAL_CHARACTER = Pattern.compile("illegal character: '\\\\u(\\p{XDigit}{4})'");

    /** The type in which the compiler has looked for a missing symbol, if it is one of the JDK. */
    private static final Pattern IN_JDK = Pattern.compile("location: .*?(?:of type|class|interface|package) javax?\\.");

    private static final Pattern MISSING_TYPE = Pattern.compile("symbol: +(?:class |variable (?=[A-Z][a-z]))(\\w+)");

    private CompilerErrors() {}

    /**
     * The errors in the format of javac, with paths relative to the repository of the sources. The lines after the first
     * one of each error are indented, so that a quoted line of the source cannot pass for a line of the report.
     */
    static Text describe(
            SourceTree tree, List<Diagnostic<? extends JavaFileObject>> diagnostics, String compilerOutput) {
        List<Diagnostic<? extends JavaFileObject>> errors = diagnostics.stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .toList();
        if (errors.isEmpty()) {
            Text reason = compilerOutput
                    .lines()
                    .filter(line -> line.matches("[\\w.]+(Error|Exception)\\b.*"))
                    .findFirst()
                    .map(Text::verbatim)
                    .orElse(Text.of("load.no-reason"));
            return Text.of("load.compiler-failed", tree.repository().relativize(tree.folder()), reason);
        }
        List<Object> lines = new ArrayList<>();
        errors.forEach(error -> lines.add(error.toString()
                .replace(tree.repository() + File.separator, "")
                .lines()
                .collect(Collectors.joining("\n  | "))));
        encodingRemark(tree).ifPresent(remark -> lines.add(note(remark)));
        errors.stream()
                .flatMap(error -> characterRemark(error).stream())
                .findFirst()
                .ifPresent(remark -> lines.add(note(remark)));
        errors.stream()
                .flatMap(error -> missingType(error).stream())
                .findFirst()
                .ifPresent(type -> lines.add(note(Text.of("load.missing-type", type))));
        if (errors.stream().anyMatch(CompilerErrors::mayNeedLibrary)) {
            lines.add(note(Text.of("load.no-libraries")));
        }
        lines.add(
                errors.size() > 3
                        ? Text.of("load.many-compiler-errors", errors.size())
                        : Text.of("load.compiler-errors", errors.size()));
        return Text.join("text.join.lines", lines);
    }

    private static Text note(Text remark) {
        return Text.of("load.note", remark);
    }

    /** An unknown encoding does no harm in comments, but may do so in names and literals. */
    private static Optional<Text> encodingRemark(SourceTree tree) {
        return tree.files().stream()
                .filter(file ->
                        TextFile.decode(FileAccess.readBytes(file)).encoding().isEmpty())
                .map(file -> Text.of(
                        "load.unknown-encoding", tree.folder().relativize(file).toString()))
                .findFirst();
    }

    /** An input method for Chinese types full-width punctuation, and text from a web page has no-break spaces. */
    private static Optional<Text> characterRemark(Diagnostic<?> error) {
        Matcher illegal = ILLEGAL_CHARACTER.matcher(error.getMessage(Locale.ROOT));
        return Optional.of(illegal)
                .filter(Matcher::find)
                .map(found -> Character.getName(Integer.parseInt(found.group(1), 16)))
                .map(name -> Text.of("load.illegal-character", illegal.group(1), name.toLowerCase(Locale.ROOT)));
    }

    /** The name of a class that the compiler has not found, unless the code says in which package of the JDK it is. */
    private static Optional<String> missingType(Diagnostic<?> error) {
        String message = error.getMessage(Locale.ROOT);
        return MISSING_TYPE
                .matcher(message)
                .results()
                .filter(any -> !IN_JDK.matcher(message).find())
                .map(type -> type.group(1))
                .findFirst();
    }

    /** Whether the code names a package that does not exist, which may belong to a library. */
    private static boolean mayNeedLibrary(Diagnostic<?> error) {
        return String.valueOf(error.getCode()).contains("doesnt.exist");
    }
}
