// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.skeleton.Skeleton;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Finds hidden tests by their path, and code of the reference by its content, in text files, compiled classes and
 * archives. Parts of the reference that students are given do not count.
 */
final class ReferenceDetector {
    private static final int OLDEST_CLASS_VERSION = 45;
    private static final String ZIP = "504b0304";
    private static final String GZIP = "1f8b";

    /** Mutants and variants can be too short to be recognised by their code. */
    private static final Pattern PATCH = Pattern.compile("(?m)\\A(bug|variant): |^(---|\\+\\+\\+) [ab]/solutions/");

    private final List<RunFile> answers;
    private final SourceFragments sources = new SourceFragments();
    private final CompiledMethods methods = new CompiledMethods();

    /** Reads the reference of the repository {@code home}. */
    ReferenceDetector(Path home) {
        answers = new Puzzles(home).answers();
        List<Skeleton.ReferenceFile> reference = Skeleton.labs(home).stream()
                .flatMap(lab -> Skeleton.referenceFiles(home, lab).stream())
                .toList();
        Map<String, BitSet> studentLineNumbers = new HashMap<>();
        for (Skeleton.ReferenceFile file : reference) {
            sources.add(file.path(), file.source(), file.studentLineNumbers()::get);
            studentLineNumbers.put(
                    file.path().replaceAll("^solutions/src/main/java/|\\.java$", ""), file.studentLineNumbers());
        }
        for (Skeleton.ReferenceFile file : reference) {
            sources.remove(file.source(), line -> !file.studentLineNumbers().get(line)); // students get these lines
        }
        for (CompiledPackage compiled : compiledReference(home)) {
            FileAccess.readAll(Path.of(compiled.folder())).forEach((name, content) -> {
                BitSet lines = studentLineNumbers.get(name.replaceAll("(\\$.*)?\\.class$", ""));
                if (lines != null) {
                    methods.add(content, lines::get);
                }
            });
        }
    }

    private static List<CompiledPackage> compiledReference(Path home) {
        LayerCompiler compiler = new LayerCompiler(home);
        return Stream.of(Layer.values())
                .filter(compiler::hasReference)
                .map(layer -> compiler.compile(ImplementationChoice.all("reference"), layer))
                .distinct()
                .toList();
    }

    /**
     * Returns a line for each hidden test, each answer to a puzzle, and each file with code of the reference. If {@code content} is
     * an archive, looks at all files in it.
     */
    List<String> findIn(String name, byte[] content) {
        if (name.contains(GraderProgram.HIDDEN_TESTS)) {
            return List.of(name + " is a hidden test");
        } else if (startsWith(content, ZIP)) {
            return Jar.of(content).entries().entrySet().stream()
                    .flatMap(entry -> findIn(name + "!/" + entry.getKey(), entry.getValue()).stream())
                    .toList();
        } else if (startsWith(content, GZIP)) {
            return findIn(name, FileAccess.unchecked(() -> gunzip(content)));
        }
        if (content.length <= RunFile.MAX_BYTES
                && !isClassFile(content)
                && isAnswer(TextFile.decode(content).text())) {
            return List.of(name + " is an answer to a puzzle");
        }
        Optional<String> found =
                isClassFile(content) ? methods.find(content) : findInText(new String(content, StandardCharsets.UTF_8));
        return found.map(where -> name + " contains code of the reference: " + where).stream()
                .toList();
    }

    private Optional<String> findInText(String text) {
        return PATCH.matcher(text).find() ? Optional.of("it is a patch") : sources.find(text);
    }

    /** Whether {@code text} is a run for a puzzle, or has the actions of one of the instructor's answers. */
    private boolean isAnswer(String text) {
        try {
            RunFile run = new RunFile(text);
            return !run.actions().isEmpty()
                    && (run.puzzle().isPresent() || answers.stream().anyMatch(run::hasActionsOf));
        } catch (InvalidRunException e) {
            return false;
        }
    }

    /**
     * Checks the magic number and the major version. Native libraries of macOS have the same magic number, but a
     * smaller number in the position of the version.
     */
    private static boolean isClassFile(byte[] content) {
        return startsWith(content, "cafebabe") && content.length > 7 && content[7] >= OLDEST_CLASS_VERSION;
    }

    private static boolean startsWith(byte[] content, String hexDigits) {
        return HexFormat.of()
                .formatHex(content, 0, Math.min(content.length, Integer.BYTES))
                .startsWith(hexDigits);
    }

    private static byte[] gunzip(byte[] content) throws IOException {
        try (GZIPInputStream text = new GZIPInputStream(new ByteArrayInputStream(content))) {
            return text.readAllBytes();
        }
    }
}
