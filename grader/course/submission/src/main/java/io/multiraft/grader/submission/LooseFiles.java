// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.submission.PackageFinder.Declaration;
import io.multiraft.grader.text.Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads Java files and runs that were uploaded one by one. Platforms and students add prefixes and numbers to their names, so
 * the content decides where a file belongs and what it is called.
 */
final class LooseFiles {
    private static final Set<String> TYPE_KEYWORDS = Set.of("class", "interface", "enum", "record");

    private LooseFiles() {}

    /** The files of the labs' packages among {@code files}. Of two with the same class, the later one counts. */
    static SourceFiles read(List<Path> files) throws RejectedSubmissionException {
        SourceFiles sources = new SourceFiles();
        for (Path file : files) {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new RejectedSubmissionException(Text.of("feedback.link-or-special-file", file.getFileName()));
            }
            try (InputStream stream = Files.newInputStream(file)) {
                byte[] content = stream.readNBytes(SourceFiles.MAX_FILE_BYTES + 1);
                String source = TextFile.decode(content).text();
                Optional<Declaration> declaration = Declaration.in(source);
                if (declaration.isPresent()) {
                    String folder =
                            declaration.get().lab() + "/" + declaration.get().subfolder();
                    sources.add(folder + name(file, source) + ".java", new ByteArrayInputStream(content));
                } else if (Submission.isRun(file.toString())) {
                    sources.add(
                            AnswerFinder.puzzleIn(content)
                                    .filter(name -> name.matches("[\\w-]+"))
                                    .map(name -> name + RunFile.EXTENSION)
                                    .orElse(file.getFileName().toString()),
                            new ByteArrayInputStream(content));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return sources;
    }

    /** The public type; or else the type that the name of the file contains; or else the first one. */
    private static String name(Path file, String source) {
        List<String> types = new ArrayList<>();
        int depth = 0;
        boolean isPublic = false;
        String previous = "";
        for (JavaTokens.Token token : JavaTokens.of(source)) {
            String text = token.text();
            depth += text.equals("{") ? 1 : text.equals("}") ? -1 : 0;
            isPublic |= depth == 0 && text.equals("public");
            if (depth == 0 && token.isName() && TYPE_KEYWORDS.contains(previous)) {
                if (isPublic) {
                    return text;
                }
                types.add(text);
            }
            previous = text;
        }
        return types.stream()
                .filter(file.getFileName().toString()::contains)
                .max(Comparator.comparing(String::length))
                .orElse(types.isEmpty() ? "package-info" : types.get(0));
    }
}
