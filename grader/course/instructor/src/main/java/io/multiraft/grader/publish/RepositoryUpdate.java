// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.submission.GivenSources;
import io.multiraft.grader.submission.ReleasedFiles;
import io.multiraft.grader.text.Quantity;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings a published repository up to date. The packages that students write are never touched. The grader and the
 * given code are always replaced. Any other file is replaced only if it is still as it was published, so that an
 * instructor's changes stay.
 */
public final class RepositoryUpdate {
    /** Lists the hash of each text file as it was published. */
    private static final String PUBLISHED = "grader/published.txt";

    private static final String BACKUP = ".lab/before-update/";
    private static final Pattern STUDENT_FILE = Pattern.compile("(lab\\d-\\w+)/src/main/java/io/multiraft/lab\\d/.*");
    private static final Pattern PROGRAM = Pattern.compile("grader/.*|lab|lab\\.cmd|(.*/)?pom\\.xml");

    private final Path folder;
    private final SortedMap<String, byte[]> files;
    private final Map<String, String> published = new HashMap<>();
    private final List<String> lines = new ArrayList<>();
    private int changes;

    private RepositoryUpdate(Path folder, SortedMap<String, byte[]> files) {
        this.folder = folder;
        this.files = files;
        if (Files.exists(folder.resolve(PUBLISHED))) {
            TextFile.read(folder.resolve(PUBLISHED))
                    .lines()
                    .map(line -> line.split(" {2}", 2))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> published.put(parts[1], parts[0]));
        }
    }

    /** Notes in {@code folder} that {@code repository} was written there, so that an update can tell what was changed. */
    public static void notePublished(StudentRepository repository, Path folder) {
        String hashes = repository.files().entrySet().stream()
                .filter(file -> !file.getKey().endsWith(".jar"))
                .map(file -> ReleasedFiles.hash(file.getValue()) + "  " + file.getKey() + "\n")
                .collect(Collectors.joining());
        FileAccess.write(folder.resolve(PUBLISHED), hashes);
    }

    /** Updates the repository in {@code folder} to {@code repository}, and returns a line for each difference. */
    public static List<String> apply(StudentRepository repository, Path folder) {
        RepositoryUpdate update = new RepositoryUpdate(folder, repository.files());
        update.apply();
        notePublished(repository, folder);
        update.lines.add(
                update.changes == 0
                        ? folder + " was up to date"
                        : "changed " + Quantity.of(update.changes, "file") + " in " + folder);
        return update.lines;
    }

    private void apply() {
        // a lab that is added gets its skeleton
        Set<String> modules = files.keySet().stream()
                .map(STUDENT_FILE::matcher)
                .filter(Matcher::matches)
                .map(file -> file.group(1))
                .filter(module -> Files.exists(folder.resolve(module)))
                .collect(Collectors.toSet());
        files.forEach((name, content) -> {
            Matcher studentFile = STUDENT_FILE.matcher(name);
            if (studentFile.matches() && modules.contains(studentFile.group(1))) {
                compareSkeleton(name, content);
            } else {
                update(name, content);
            }
        });
        Stream.concat(Stream.of("grader/lib"), modules.stream().sorted().map(module -> module + "/src/main"))
                .flatMap(place -> FileAccess.filesIn(folder.resolve(place)).stream())
                .map(file -> FileAccess.relativePath(folder, file))
                .filter(name -> name.startsWith("grader/lib/") || GivenSources.isGivenSource(name))
                .forEach(this::removeIfObsolete);
        Stream.of(Course.PATH, Points.PROPERTIES, "grader/classes.txt").forEach(this::removeIfObsolete);
        published.keySet().stream()
                .sorted()
                .filter(name -> !STUDENT_FILE.matcher(name).matches()
                        && folder.resolve(name).normalize().startsWith(folder.normalize()))
                .filter(name -> Files.isRegularFile(folder.resolve(name)) && isAsPublished(name))
                .forEach(this::removeIfObsolete);
        folder.resolve("lab").toFile().setExecutable(true, false);
    }

    private void compareSkeleton(String name, byte[] content) {
        boolean exists = Files.isRegularFile(folder.resolve(name));
        if (!isUnchangedUpstream(name, content) && !(exists && isSame(name, content))) {
            lines.add("not touched, although "
                    + (exists ? "it differs from the current skeleton: " : "the current skeleton has it: ") + name);
        }
    }

    private void update(String name, byte[] content) {
        boolean exists = Files.exists(folder.resolve(name));
        boolean isRequired = PROGRAM.matcher(name).matches() || GivenSources.isGivenSource(name);
        if (exists && isSame(name, content)) {
            return;
        } else if (isRequired || (exists ? isAsPublished(name) : !published.containsKey(name))) {
            String backup = exists ? backUp(name) : "";
            FileAccess.write(folder.resolve(name), content);
            changed((exists ? "updated " : "added ") + name + backup);
        } else if (exists && !isUnchangedUpstream(name, content)) {
            FileAccess.write(folder.resolve(".lab/update/" + name), content);
            lines.add("kept your version of " + name + "; the new one is .lab/update/" + name);
        }
    }

    private void removeIfObsolete(String name) {
        if (!files.containsKey(name) && Files.exists(folder.resolve(name))) {
            String backup = backUp(name);
            FileAccess.runUnchecked(() -> Files.delete(folder.resolve(name)));
            removeEmptyParents(folder.resolve(name));
            changed("removed " + name + backup);
        }
    }

    private static void removeEmptyParents(Path file) {
        Path parent = file.getParent();
        while (parent != null
                && Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)
                && parent.toFile().delete()) {
            parent = parent.getParent();
        }
    }

    /** Copies a file that somebody has changed, and returns a text that says where the copy is. */
    private String backUp(String name) {
        if (name.endsWith(".jar") || name.equals("grader/classes.txt") || isAsPublished(name)) {
            return "";
        }
        String copy = BACKUP + name;
        while (Files.exists(folder.resolve(copy))) {
            copy += "_";
        }
        FileAccess.write(folder.resolve(copy), FileAccess.readBytes(folder.resolve(name)));
        return "; your version is now " + copy;
    }

    private void changed(String line) {
        changes++;
        lines.add(line);
    }

    private boolean isSame(String name, byte[] content) {
        byte[] existing = FileAccess.readBytes(folder.resolve(name));
        // a launcher does not work with the wrong line ends, and a jar may be damaged
        return name.matches("lab|lab\\.cmd|.*\\.jar")
                ? Arrays.equals(content, existing)
                : RepositoryCheck.isUnchanged(name, content, existing);
    }

    private boolean isAsPublished(String name) {
        byte[] content = FileAccess.readBytes(folder.resolve(name));
        return ReleasedFiles.hash(content).equals(published.get(name)) || ReleasedFiles.contains(content);
    }

    private boolean isUnchangedUpstream(String name, byte[] content) {
        return ReleasedFiles.hash(content).equals(published.get(name));
    }
}
