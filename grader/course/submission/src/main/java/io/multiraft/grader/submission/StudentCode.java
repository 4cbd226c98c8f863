// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.base.Strings;
import com.google.common.collect.Maps;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The packages and the answers to puzzles that a student has written, for a lab and all earlier labs.
 *
 * @param files contents by path; the paths are those of a student's repository, wherever the files were in the
 *     submission
 *
 * @param remarks what the instructor should know, for example about a copy that was not used
 * @param packedIn the folders and archives within the submission that contain all of its source files, as a path
 * @param isRepository whether the submission also contains given code
 */
public record StudentCode(SortedMap<String, byte[]> files, List<Text> remarks, String packedIn, boolean isRepository) {
    private static final int MAX_NAME_BYTES = 200;

    /** Limits the depth of paths: two bytes of a path are enough to create a folder that takes kilobytes on disk. */
    private static final int MAX_PATH_SEGMENTS = 16;

    /** Code that does not come from a single folder or archive. */
    public StudentCode(SortedMap<String, byte[]> files, List<Text> remarks) {
        this(files, remarks, "", /* isRepository= */ false);
    }

    /**
     * Finds the code in {@code submission}. The submission may be a whole repository, a part of one, or only the files
     * of a package, in any folder.
     *
     * @param lab the assignment to grade, whose code must not be missing
     * @param home root of the repository that contains the original of the given code
     * @throws RejectedSubmissionException if the submission cannot be read, or if it is not clear which code to grade
     */
    public static StudentCode read(Submission submission, String lab, Path home) throws RejectedSubmissionException {
        Scope scope = Scope.of(home, lab);
        StudentCode code = in(submission.path(), scope);
        if (!scope.accepts(code)) {
            throw scope.rejection();
        }
        return code;
    }

    /** Finds the packages and answers of {@code scope} in a folder or archive; any of them may be missing. */
    public static StudentCode in(Path path, Scope scope) throws RejectedSubmissionException {
        try {
            return find(SubmissionReader.read(path), scope);
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            // a submission that was damaged on purpose must not end the grading of the others
            throw new RejectedSubmissionException(Text.of("feedback.unreadable", e));
        }
    }

    /**
     * Does the same for files that were uploaded one by one, and whose names a platform has changed.
     *
     * @param files the oldest first; a later file replaces an earlier one that declares the same class
     */
    public static StudentCode inLooseFiles(List<Path> files, Scope scope) throws RejectedSubmissionException {
        return find(LooseFiles.read(files), scope);
    }

    static StudentCode find(SourceFiles sources, Scope scope) throws RejectedSubmissionException {
        String lab = scope.lastLab();
        PackageFinder finder = new PackageFinder(sources.contents(), scope.home());
        SortedMap<String, byte[]> code = new TreeMap<>();
        for (String each : labsUpTo(lab)) {
            finder.filesOf(each).forEach((path, content) -> code.put(folderOf(each) + path, content));
            requireSmallPackage(code, Layer.firstOf(each));
        }
        AnswerFinder answers = new AnswerFinder(sources.contents(), scope.keptPuzzles(), finder.chosenRoot(lab));
        code.putAll(answers.answers());
        requireValidNames(code);
        List<Text> remarks = new ArrayList<>(finder.remarks());
        remarks.addAll(answers.remarks());

        sources.problems().stream()
                .limit(3)
                .map(problem -> problem.withStrings(UntrustedText::printable))
                .forEach(remarks::add);
        List<String> changed = finder.changedGivenCode(lab, scope.usedLabs());
        if (!changed.isEmpty()) {
            List<String> names = changed.stream()
                    .limit(3)
                    .map(path -> path.replaceFirst(".*/", ""))
                    .toList();
            remarks.add(Text.of("feedback.given-code-not-used", Text.list(names)));
        }

        StudentCode found = new StudentCode(
                code,
                remarks,
                commonFolder(sources.contents().keySet()),
                sources.contents().keySet().stream().anyMatch(GivenSources::isGivenSourceInAnyFolder));
        if (!scope.accepts(found) && !sources.problems().isEmpty()) {
            throw new RejectedSubmissionException(sources.problems().get(0));
        }
        return found;
    }

    private static String commonFolder(Set<String> paths) {
        String prefix = paths.stream().reduce(Strings::commonPrefix).orElse("");
        return prefix.substring(0, prefix.lastIndexOf('/') + 1);
    }

    /** {@code lab} and the labs before it. */
    public static List<String> labsUpTo(String lab) {
        return Stream.of(Layer.values())
                .map(Layer::lab)
                .distinct()
                .filter(each -> each.compareTo(lab) <= 0)
                .toList();
    }

    /** The answers to puzzles among the files. */
    public Map<String, byte[]> answers() {
        return Maps.filterKeys(files, path -> path.endsWith(RunFile.EXTENSION));
    }

    /** The files in the package of {@code lab}. */
    public SortedMap<String, byte[]> filesOf(String lab) {
        return files.subMap(folderOf(lab), folderOf(lab) + Character.MAX_VALUE);
    }

    /** Whether there is any file of {@code lab}. */
    public boolean has(String lab) {
        return !filesOf(lab).isEmpty();
    }

    /** Says that {@code step} cannot be graded without the lab {@code earlier}. */
    public static Text describeMissing(LabStep step, String earlier) {
        return Text.of("feedback.earlier-lab-missing", step.name(), earlier.substring("lab".length()));
    }

    /** Checks the size before the code is stored, so that no later command has to process a larger package. */
    private static void requireSmallPackage(SortedMap<String, byte[]> code, Layer layer)
            throws RejectedSubmissionException {
        long bytes = code.entrySet().stream()
                .filter(file -> file.getKey().startsWith(folderOf(layer.lab())))
                .mapToLong(file -> file.getValue().length)
                .sum();
        if (bytes > SourceTree.MAX_BYTES) {
            throw new RejectedSubmissionException(
                    Text.of("feedback.package-too-large", SourceTree.MAX_BYTES >> 20, layer.lab()));
        }
    }

    /** The folder, with a slash at the end, that contains the package of {@code lab} in a student's repository. */
    public static String folderOf(String lab) {
        return Layer.firstOf(lab).module() + "/src/main/java/io/multiraft/" + lab + "/";
    }

    /** Checks that the files can be written to a folder. */
    private static void requireValidNames(SortedMap<String, byte[]> code) throws RejectedSubmissionException {
        for (String path : code.keySet()) {
            String[] segments = path.split("/", -1);
            boolean isTooLong = segments.length > MAX_PATH_SEGMENTS
                    || Stream.of(segments)
                            .anyMatch(name -> name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES);
            // '0' follows '/' in ASCII, so this range contains the paths that begin with path + "/"
            boolean isAlsoFolder = !code.subMap(path + "/", path + "0").isEmpty();
            if (isTooLong || isAlsoFolder) {
                throw new RejectedSubmissionException(Text.of("feedback.invalid-source-path", path));
            }
        }
    }

    /** A hash of all paths and contents. */
    public String hash() {
        return hash(files);
    }

    /** The {@link #hash()} of the code that consists of {@code files}. */
    public static String hash(SortedMap<String, byte[]> files) {
        Hasher hasher = Hashing.sha256().newHasher();
        files.forEach((path, content) -> hasher.putString(path + "\n" + content.length + "\n", StandardCharsets.UTF_8)
                .putBytes(content));
        return hasher.hash().toString();
    }
}
