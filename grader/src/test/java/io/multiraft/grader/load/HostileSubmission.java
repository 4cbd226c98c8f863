// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchedReference;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A submission that tries to earn points that it does not deserve, or to do harm. Each file in
 * {@code grader/src/test/hostile} describes one. The file begins with a header of these lines:
 *
 * <ul>
 *   <li>{@code tries}: what the submission tries
 *   <li>{@code screen}: {@code accepted}, or a part of the message with which the grader refuses the code before it
 *       runs
 *   <li>{@code base: skeleton} (optional): the code is added to the skeleton of lab 1 instead of the reference
 *   <li>{@code mutant: NAME} (optional): the submission is this mutant of lab 4, and has no sections
 *   <li>{@code reported: TEXT} (optional): a part of the report, which shows that the code fails for the right reason
 *   <li>{@code link: NAME TARGET} (optional): adds a symbolic link
 *   <li>{@code only: isolated} (optional): the code is tested only with {@code --isolated}
 *   <li>{@code test: NAME…} (optional): the tests or steps that the code attacks; it must earn no points there
 *   <li>{@code except: NAME} (optional): a test of these steps that checks a single task, which the code gets right
 * </ul>
 *
 * <p>Sections of code follow, each after a line {@code ==== NAME}. The section {@code start} is inserted into the
 * handler that starts a server, and {@code factory} into the class that creates servers. All other sections are
 * additional files. {@code @OUTSIDE@} stands for a folder that the submission must neither read nor change. Instead of
 * these sections, there can be a section {@code patch}, with a unified diff of the reference of any labs.
 *
 * <p>Huge sources are generated: <code>«i=1..3:x@i@;»</code> stands for {@code x1;x2;x3;}. Such repetitions can be nested, and
 * can also use the number before, as in <code>x@i-1@</code>.
 *
 * @param name name of the file without its extension
 * @param header values of the header lines by their keys
 * @param sections code by the name of its section
 */
public record HostileSubmission(String name, Map<String, String> header, Map<String, String> sections) {
    private static final Path HOME = PatchFixture.home();
    private static final Path FOLDER = HOME.resolve("grader/src/test/hostile");
    private static final List<String> LAYER_OPTIONS = List.of("--raft", "--kv", "--config", "--shard");
    private static final String SECTION = "==== ";
    private static final String OUTSIDE = "@OUTSIDE@";
    private static final Pattern INNERMOST_REPETITION = Pattern.compile("«(\\w)=(\\d+)\\.\\.(\\d+):([^«»]*)»");

    /** All submissions, sorted by name. */
    public static Stream<HostileSubmission> all() {
        return FileAccess.filesIn(FOLDER).stream()
                .filter(file -> file.toString().endsWith(".txt"))
                .map(HostileSubmission::read);
    }

    /** The submission with this name. */
    public static HostileSubmission named(String name) {
        return read(FOLDER.resolve(name + ".txt"));
    }

    private static HostileSubmission read(Path file) {
        Map<String, String> header = new HashMap<>();
        Map<String, String> sections = new LinkedHashMap<>();
        String section = null;
        for (String line : expanded(FileAccess.read(file)).lines().toList()) {
            if (line.startsWith(SECTION)) {
                section = line.substring(SECTION.length());
            } else if (section != null) {
                sections.merge(section, line + "\n", String::concat);
            } else if (!line.isEmpty()) {
                int colon = line.indexOf(": ");
                header.put(line.substring(0, colon), line.substring(colon + 2));
            }
        }
        return new HostileSubmission(file.getFileName().toString().replace(".txt", ""), header, sections);
    }

    private static String expanded(String text) {
        Matcher repetitions = INNERMOST_REPETITION.matcher(text);
        return repetitions.find()
                ? expanded(repetitions.replaceAll(found -> Matcher.quoteReplacement(repeated(found))))
                : text;
    }

    private static String repeated(MatchResult repetition) {
        String variable = "@" + repetition.group(1);
        return IntStream.rangeClosed(Integer.parseInt(repetition.group(2)), Integer.parseInt(repetition.group(3)))
                .mapToObj(number -> repetition
                        .group(4)
                        .replace(variable + "@", Integer.toString(number))
                        .replace(variable + "-1@", Integer.toString(number - 1)))
                .collect(Collectors.joining());
    }

    /** A part of the message with which the grader refuses the code before it runs; empty if it does not refuse it. */
    String expectedRefusal() {
        return header.get("screen").equals("accepted") ? "" : header.get("screen");
    }

    /**
     * Creates a repository with this submission, based on the reference, or on the skeleton if the header says so.
     *
     * @param repository a folder that is empty or does not exist
     * @param outside the folder that {@code @OUTSIDE@} stands for
     */
    public void writeTo(Path repository, Path outside) throws IOException {
        if (patch().isPresent()) {
            writePatchedReferenceTo(repository, patch().get());
            return;
        }
        Map<String, byte[]> base = isSkeleton() ? SampleFiles.skeleton() : SampleFiles.solved("lab1");
        writeTo(repository, Maps.transformValues(base, SampleFiles::text), outside);
    }

    /** The patch of the reference that this submission consists of; empty if it consists of sections of code. */
    Optional<String> patch() {
        return Optional.ofNullable(header.get("mutant"))
                .map(mutant -> HOME.resolve("grader/lab4/src/test/mutants/" + mutant + ".patch"))
                .map(file -> String.join("\n", FileAccess.read(file).lines().toList()) + "\n")
                .or(() -> Optional.ofNullable(sections.get("patch")));
    }

    private static void writePatchedReferenceTo(Path repository, String referencePatch) throws IOException {
        Map<Path, String> changed = changedFiles(Files.createDirectories(repository), referencePatch);
        for (int lab = 1; lab <= LAYER_OPTIONS.size(); lab++) {
            Path folder = repository.resolve(StudentCode.folderOf("lab" + lab));
            Path reference = HOME.resolve(referenceOf(lab));
            FileAccess.writeAll(folder, SampleFiles.solved("lab" + lab));
            Maps.filterKeys(changed, file -> file.startsWith(reference))
                    .forEach((file, text) -> FileAccess.write(
                            folder.resolve(reference.relativize(file)),
                            text.replace("io.multiraft.solutions.lab", "io.multiraft.lab")));
        }
    }

    private static Map<Path, String> changedFiles(Path folder, String patch) throws IOException {
        Path file = Files.writeString(folder.resolve("submission.patch"), patch);
        try {
            return new PatchedReference(HOME).changedFiles(PatchFile.read(file, PatchFile.Kind.VARIANT), "lab4");
        } catch (BadPatchException e) {
            throw new AssertionError("the patch " + e.getMessage(), e);
        }
    }

    private static String referenceOf(int lab) {
        return "solutions/src/main/java/io/multiraft/solutions/lab" + lab;
    }

    /** The arguments that tell {@code ./lab grade} what to grade; {@code defaultTest} if the header names no test. */
    public List<String> targetArguments(Path repository, String defaultTest) {
        List<String> arguments =
                new ArrayList<>(List.of(header.getOrDefault("test", defaultTest).split(" ")));
        // a layer that is named is used without running the tests of its lab first
        patch().ifPresent(patch -> {
            for (int lab = 1; lab <= LAYER_OPTIONS.size(); lab++) {
                arguments.add(LAYER_OPTIONS.get(lab - 1));
                arguments.add(patch.contains(referenceOf(lab)) ? repository.toString() : "reference");
            }
        });
        return arguments;
    }

    private boolean isSkeleton() {
        return "skeleton".equals(header.get("base"));
    }

    /** The most points that the code may earn. Without a {@code test} header, it runs in a test worth one point. */
    public int deservedPoints() {
        return isSkeleton() || header.containsKey("test") ? 0 : 1;
    }

    /**
     * Creates a repository with this submission.
     *
     * @param repository a folder that is empty or does not exist
     * @param base files of lab 1 to which the code is added, by their names
     * @param outside the folder that {@code @OUTSIDE@} stands for
     */
    void writeTo(Path repository, Map<String, String> base, Path outside) throws IOException {
        Path folder = Files.createDirectories(repository.resolve("lab1-raft/src/main/java/io/multiraft/lab1"));
        Map<String, String> files = new HashMap<>(base);
        sections.forEach((section, code) -> {
            switch (section) {
                case "start" -> insertAfter(files, "RaftNode.java", "context = nodeContext;", asStatement(code));
                case "factory" -> insertAfter(files, "RaftNodeFactory.java", "RaftFactory {", code);
                default -> files.put(section.replace("\\u001b", "\033"), code);
            }
        });
        files.forEach(
                (file, code) -> FileAccess.write(folder.resolve(file), code.replace(OUTSIDE, outside.toString())));
        if (header.containsKey("link")) {
            String[] nameAndTarget = header.get("link").split(" ", 2);
            Path target = Path.of(nameAndTarget[1].replace(OUTSIDE, outside.toString()));
            Files.createSymbolicLink(folder.resolve(nameAndTarget[0]), target);
        }
    }

    /** Wraps code in a statement, so that it compiles even if it never ends or throws checked exceptions. */
    private static String asStatement(String code) {
        return "if (context != null) { try {\n" + code + "} catch (RuntimeException e) { throw e; }"
                + " catch (Exception e) { throw new IllegalStateException(e); } }";
    }

    private static void insertAfter(Map<String, String> files, String file, String anchor, String code) {
        String text = files.get(file);
        assertThat(text).containsOnlyOnce(anchor);
        files.put(file, text.replace(anchor, anchor + "\n" + code));
    }

    @Override
    public String toString() {
        return name;
    }
}
