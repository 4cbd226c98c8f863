// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.submission;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.multiraft.grader.classroom.submission.RejectedSubmissionException.Reason;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.publish.GivenFiles;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The packages that a student has written, for a lab and all earlier labs.
 *
 * @param files contents by path; the paths are those of a student's repository, wherever the files were in the
 *     submission
 * @param changedGivenCode given files that the submission has changed
 */
public record StudentCode(SortedMap<String, byte[]> files, List<String> changedGivenCode) {
    private static final String SOURCE_FOLDER = "src/main/java/";
    private static final int MAX_NAME_BYTES = 200;

    /** Limits the depth of paths: two bytes of a path are enough to create a folder that takes kilobytes on disk. */
    private static final int MAX_PATH_SEGMENTS = 16;

    private static final Pattern PACKAGE =
            Pattern.compile("(?m)^[ \\t]*+package\\s++io\\.multiraft\\.(lab\\d)([\\w.]*)\\s*;");

    /**
     * Finds the code in {@code submission}. The submission may be a whole repository, a part of one, or only the files
     * of a package, in any folder.
     *
     * @param lab the lab to grade, whose code must not be missing
     * @param home root of the repository that contains the original of the given code
     * @throws RejectedSubmissionException if the submission cannot be read, or if it is not clear which code to grade
     */
    public static StudentCode read(Submission submission, String lab, Path home) throws RejectedSubmissionException {
        try {
            return find(submission, lab, home);
        } catch (UncheckedIOException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            // a submission that was damaged on purpose must not end the grading of the others
            throw new RejectedSubmissionException(Reason.UNREADABLE, "the submission cannot be read: " + e);
        }
    }

    private static StudentCode find(Submission submission, String lab, Path home) throws RejectedSubmissionException {
        SortedMap<String, byte[]> submitted =
                SubmissionReader.read(submission.path()).contents();
        SortedMap<String, byte[]> code = new TreeMap<>();
        for (Layer layer : Layer.values()) {
            if (layer.lab().compareTo(lab) <= 0) {
                copyPackage(submitted, layer, code);
                requireSmallPackage(code, layer);
            }
        }
        if (code.keySet().stream().noneMatch(path -> path.startsWith(standardFolder(Layer.firstOf(lab))))) {
            throw new RejectedSubmissionException(
                    Reason.MISSING_FILES,
                    "the submission contains no file of the package io.multiraft." + lab + ", in which you write "
                            + lab);
        }
        requireValidNames(code);
        return new StudentCode(code, GivenFiles.changedIn(submitted, home));
    }

    /** Checks the size before the code is stored, so that no later command has to process a larger package. */
    private static void requireSmallPackage(SortedMap<String, byte[]> code, Layer layer)
            throws RejectedSubmissionException {
        long bytes = code.entrySet().stream()
                .filter(file -> file.getKey().startsWith(standardFolder(layer)))
                .mapToLong(file -> file.getValue().length)
                .sum();
        if (bytes > SourceTree.MAX_BYTES) {
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE,
                    "there is too much source code: at most " + (SourceTree.MAX_BYTES >> 20)
                            + " MB are allowed in the package io.multiraft." + layer.lab());
        }
    }

    /** The folder, with a slash at the end, that contains the package of {@code layer} in a student's repository. */
    private static String standardFolder(Layer layer) {
        return layer.module() + "/" + SOURCE_FOLDER + "io/multiraft/" + layer.lab() + "/";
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
                throw new RejectedSubmissionException(
                        Reason.UNREADABLE,
                        "the path of a source file is too long, or is also that of a folder: " + path);
            }
        }
    }

    private static void copyPackage(SortedMap<String, byte[]> submitted, Layer layer, SortedMap<String, byte[]> code)
            throws RejectedSubmissionException {
        TreeSet<String> folders = packageFolders(submitted, layer.lab());
        String standardFolder = standardFolder(layer);
        List<String> standardFolders = folders.stream()
                .filter(folder -> folder.endsWith(standardFolder))
                .toList();
        if (standardFolders.size() != 1 && folders.size() > 1) {
            throw new RejectedSubmissionException(
                    Reason.UNREADABLE,
                    "the submission contains the package io.multiraft." + layer.lab() + " more than once: in "
                            + String.join(" and ", folders) + "; hand in only one of them");
        }
        for (String folder : standardFolders.size() == 1 ? standardFolders : folders) {
            submitted.tailMap(folder).forEach((path, content) -> {
                if (path.startsWith(folder)
                        && path.endsWith(".java")
                        && !isInOtherSourceFolder(path.substring(folder.length()))) {
                    code.put(standardFolder + path.substring(folder.length()), content);
                }
            });
        }
    }

    /**
     * Whether a file below the folder of a package belongs to another source folder. This is possible if the files of
     * the package are in the top folder of the submission.
     */
    private static boolean isInOtherSourceFolder(String relativePath) {
        return ("/" + relativePath).contains("/src/");
    }

    /** The folders, with a slash at the end, that contain the package of {@code lab}. Tests do not count. */
    private static TreeSet<String> packageFolders(Map<String, byte[]> submitted, String lab) {
        TreeSet<String> folders = new TreeSet<>();
        submitted.forEach((path, content) -> {
            Matcher declaration = PACKAGE.matcher(new String(content, StandardCharsets.UTF_8));
            if (!("/" + path).contains("/src/test/")
                    && declaration.find()
                    && declaration.group(1).equals(lab)) {
                String folder = path.substring(0, path.lastIndexOf('/') + 1);
                String subpackage = declaration.group(2).replace('.', '/').replaceFirst("^/", "") + "/";
                folders.add(
                        !subpackage.equals("/") && ("/" + folder).endsWith("/" + subpackage)
                                ? folder.substring(0, folder.length() - subpackage.length())
                                : folder);
            }
        });
        return folders;
    }

    /** A hash of all paths and contents. */
    public String hash() {
        Hasher hasher = Hashing.sha256().newHasher();
        files.forEach((path, content) -> hasher.putString(path + "\n" + content.length + "\n", StandardCharsets.UTF_8)
                .putBytes(content));
        return hasher.hash().toString();
    }
}
