// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the package of a lab among the source files of a submission, and decides between several copies of it. */
final class PackageFinder {
    private static final Pattern PACKAGE =
            Pattern.compile("(?m)^[ \\t]*+package\\s++io\\.multiraft\\.(lab\\d)([\\w.]*)\\s*;");
    private static final Pattern BACKUP =
            Pattern.compile("(?i)(?<![a-z])(backups?|bak|old|copy|orig(inal)?)(?![a-z])|备份|副本|旧");

    /**
     * The package that a file declares.
     *
     * @param subfolder the folders of a subpackage, with a slash at the end; empty for the package of the lab itself
     */
    record Declaration(String lab, String subfolder) {
        static Optional<Declaration> in(String source) {
            Matcher declaration = PACKAGE.matcher(source);
            return declaration.find()
                    ? Optional.of(new Declaration(
                            declaration.group(1),
                            (declaration.group(2).replace('.', '/') + "/").replaceFirst("^/", "")))
                    : Optional.empty();
        }
    }

    private final SortedMap<String, byte[]> submitted;
    private final Path home;
    private final Map<String, Declaration> declarations = new HashMap<>();
    private final Map<String, String> chosenFolders = new HashMap<>();
    private final List<Text> remarks = new ArrayList<>();

    /** {@code home} is the root of the repository with the skeletons and the given code. */
    PackageFinder(SortedMap<String, byte[]> submitted, Path home) {
        this.submitted = submitted;
        this.home = home;
        submitted.forEach((path, content) -> {
            if (!("/" + path).contains("/src/test/") && !path.endsWith(RunFile.EXTENSION)) {
                Declaration.in(TextFile.decode(content).text()).ifPresent(found -> declarations.put(path, found));
            }
        });
    }

    /** What {@link #filesOf} has left out, one line each. */
    List<Text> remarks() {
        return remarks.stream()
                .map(remark -> remark.withStrings(UntrustedText::printable))
                .toList();
    }

    /**
     * The files of {@code lab}, by their path in its package.
     *
     * @throws RejectedSubmissionException if there are several copies, and it is not clear which one is meant
     */
    SortedMap<String, byte[]> filesOf(String lab) throws RejectedSubmissionException {
        List<String> folders = packageFolders(lab);
        if (folders.isEmpty()) {
            return new TreeMap<>();
        }
        String folder = folders.size() == 1 ? folders.get(0) : choose(folders, lab);
        chosenFolders.put(lab, folder);
        SortedMap<String, byte[]> files = filesIn(folder, lab, folders);
        Set<String> selected = new HashSet<>(SolutionFiles.select(files.keySet()));
        files.keySet().stream()
                .filter(path -> !selected.contains(path) && !SolutionFiles.isLeftover(path))
                .limit(3)
                .forEach(path -> remarks.add(Text.of("feedback.copy-not-used", path)));
        files.keySet().retainAll(selected);

        return files;
    }

    /** The root of the repository from which {@link #filesOf} has taken {@code lab}. */
    String chosenRoot(String lab) {
        return rootOf(chosenFolders.getOrDefault(lab, ""), lab);
    }

    static boolean isBackup(String folder) {
        return BACKUP.matcher(folder).find();
    }

    /** Each rule applies only if it leaves a copy. */
    private String choose(List<String> folders, String lab) throws RejectedSubmissionException {
        Map<String, Map<String, String>> texts = new HashMap<>();
        folders.forEach(folder -> texts.put(folder, texts(filesIn(folder, lab, folders))));
        List<String> left = prefer(
                folders,
                folder -> !new Skeletons(home)
                        .isUnchanged(lab, filesIn(folder, lab, folders).values()));
        left = prefer(left, folder -> !isBackup(folder));
        left = prefer(left, folder -> folder.endsWith(StudentCode.folderOf(lab)));
        // a copy within the chosen repository or folder is no rival, but one beside it is
        List<String> rivals = left;
        left = prefer(left, folder -> rivals.stream().allMatch(other -> other.startsWith(rootOf(folder, lab))));
        String chosen = left.get(0);
        if (left.stream().anyMatch(folder -> !texts.get(folder).equals(texts.get(chosen)))) {
            throw new RejectedSubmissionException(
                    Text.of("feedback.package-twice", lab, Text.join("text.join.and", left)));
        }
        folders.stream()
                .filter(folder -> !texts.get(folder).equals(texts.get(chosen)))
                .limit(3)
                .forEach(folder -> remarks.add(
                        Text.of("feedback.other-copy-used", lab, describe(folder, lab), describe(chosen, lab))));
        return chosen;
    }

    private static List<String> prefer(List<String> folders, Predicate<String> rule) {
        List<String> preferred = folders.stream().filter(rule).toList();
        return preferred.isEmpty() ? folders : preferred;
    }

    /** The root of the repository that contains the package {@code folder}; the folder itself if there is none. */
    private static String rootOf(String folder, String lab) {
        return folder.endsWith(StudentCode.folderOf(lab))
                ? folder.substring(
                        0, folder.length() - StudentCode.folderOf(lab).length())
                : folder;
    }

    private static Text describe(String folder, String lab) {
        String root = rootOf(folder, lab);
        return root.isEmpty()
                ? (folder.isEmpty() ? Text.of("feedback.top-folder") : Text.of("feedback.usual-place"))
                : Text.verbatim(root);
    }

    private static Map<String, String> texts(Map<String, byte[]> files) {
        Map<String, String> texts = new HashMap<>();
        files.forEach(
                (path, content) -> texts.put(path, TextFile.decode(content).text()));
        return texts;
    }

    /**
     * If the package is the top folder of the submission, the files below it may also belong to another source folder,
     * another lab or another one of the {@code copies}.
     */
    private SortedMap<String, byte[]> filesIn(String folder, String lab, List<String> copies) {
        List<String> inner = copies.stream()
                .filter(copy -> copy.startsWith(folder) && !copy.equals(folder))
                .toList();
        SortedMap<String, byte[]> files = new TreeMap<>();
        submitted.subMap(folder, folder + Character.MAX_VALUE).forEach((path, content) -> {
            String name = path.substring(folder.length());
            if (name.endsWith(".java")
                    && !("/" + name).contains("/src/")
                    && inner.stream().noneMatch(path::startsWith)
                    && (!declarations.containsKey(path)
                            || declarations.get(path).lab().equals(lab)
                            || folder.endsWith(StudentCode.folderOf(lab)))) {
                files.put(name, content);
            }
        });
        return files;
    }

    /** The folders, with a slash at the end, that contain the package of {@code lab}. Tests do not count. */
    private List<String> packageFolders(String lab) {
        Set<String> folders = new TreeSet<>();
        declarations.forEach((path, declaration) -> {
            if (declaration.lab().equals(lab)) {
                String folder = path.substring(0, path.lastIndexOf('/') + 1);
                folders.add(
                        ("/" + folder).endsWith("/" + declaration.subfolder())
                                ? folder.substring(
                                        0,
                                        folder.length()
                                                - declaration.subfolder().length())
                                : folder);
            }
        });
        return List.copyOf(folders);
    }

    /**
     * The given files that were changed in the repository from which {@link #filesOf} has taken {@code lab}. Only
     * those of the labs {@code compared} count.
     */
    List<String> changedGivenCode(String lab, List<String> compared) {
        String folder = chosenFolders.getOrDefault(lab, "");
        SortedMap<String, byte[]> relevant = new TreeMap<>(submitted);
        if (folder.endsWith(StudentCode.folderOf(lab))) {
            String root = rootOf(folder, lab);
            relevant.keySet()
                    .removeIf(path ->
                            !path.startsWith(root) || !GivenSources.isGivenSource(path.substring(root.length())));
        }
        return GivenSources.changedIn(relevant, home, compared);
    }
}
