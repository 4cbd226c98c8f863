// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.collect.Sets;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Publication;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.ReferenceJar;
import io.multiraft.grader.submission.ReleasedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Searches the files and the history of a students' repository for what the instructor has not meant to publish. */
final class LeakSearch {
    /** What trying the labs leaves behind, and the {@code .gitignore} of the repository keeps out of Git. */
    private static final Pattern IGNORED =
            Pattern.compile("(\\.lab|(lab\\d-\\w+/|scenarios/|grader/ide/|docs/examples/client/)?target)/.*");

    private static final Pattern UNPACKED_JAR = Pattern.compile("\\.lab/classes/[^/]*-published/.*");

    private final Path folder;
    private final Consumer<String> notes;
    private final ReferenceDetector detector;
    private final List<Publication> publications;
    private final Set<LabStep> published = new HashSet<>();
    private final Set<LabStep> surplusInHistory = new HashSet<>();
    private final List<String> leaks = new ArrayList<>();

    /** Compares the repository in {@code folder} with the reference and the course in {@code home}. */
    LeakSearch(Path home, Path folder, Consumer<String> notes) {
        this.folder = folder;
        this.notes = notes;
        detector = new ReferenceDetector(home);
        publications = Publication.of(Course.of(home));
    }

    /** One line for each leak. */
    List<String> leaks() {
        List<Path> jars = ReferenceJar.filesIn(folder.resolve(ReferenceJar.FOLDER));
        Path gitignore = folder.resolve(".gitignore");
        boolean ignores = Files.exists(gitignore)
                && TextFile.read(gitignore).lines().toList().containsAll(List.of(".lab/", "target/"));
        List<String> ignored = new ArrayList<>();
        for (Path file : FileAccess.filesIn(folder)) {
            String name = FileAccess.relativePath(folder, file);
            if (jars.contains(file)) {
                examineJar(name, FileAccess.readBytes(file));
            } else if (!name.startsWith(".git/")
                    && !(ignores && UNPACKED_JAR.matcher(name).matches())) {
                List<String> found = detector.findIn(name, FileAccess.readBytes(file));
                if (ignores && IGNORED.matcher(name).matches()) {
                    ignored.addAll(found);
                } else {
                    leaks.addAll(found);
                }
            }
        }
        if (!ignored.isEmpty()) {
            notes.accept(ignored.get(0) + "; Git ignores this folder, but delete it if you publish in another way");
        }
        if (leaks.isEmpty()) { // the history can also contain the current files, and would repeat their leaks
            new GitHistory(folder)
                    .visitFiles((id, content) ->
                            examineVersion("a file in the history of Git (git show " + id + ")", content));
        }
        surplusInHistory.removeAll(published);
        if (!surplusInHistory.isEmpty()) {
            notes.accept("the history of Git has an older reference, with compiled code of " + names(surplusInHistory));
        }
        return leaks;
    }

    /** A jar may contain no more than its name promises. */
    private void examineJar(String name, byte[] content) {
        PublishedReference.Contents jar = PublishedReference.contentsOf(content);
        List<LabStep> steps = jar.steps();
        Optional<Publication> promise = publications.stream()
                .filter(each -> name.endsWith("/" + each.fileName()))
                .findFirst();
        Set<LabStep> surplus = new HashSet<>(steps);
        surplus.addAll(jar.surplus());
        promise.map(Publication::steps).ifPresent(surplus::removeAll);
        published.addAll(steps);
        if (steps.isEmpty()) {
            leaks.add(name + " is not as ./lab course has written it; copy it again");
        } else if (promise.isEmpty()) {
            leaks.add(name + " contains " + names(surplus)
                    + ", and belongs to no assignment; replace it by the files of the assignments that are over");
        } else if (!surplus.isEmpty()) {
            leaks.add(name + " also contains " + names(surplus)
                    + ", which must stay secret for longer; ./lab course update replaces it");
        } else if (!promise.get().name().equals(Publication.GIVEN)) {
            String assignment = promise.get().name();
            notes.accept(name + " has the finished code of " + names(steps) + "; publish it only after the "
                    + (assignment.equals(Publication.ALL) ? "last deadline" : "deadline of " + assignment));
        }
    }

    /** An older version of a published reference is no leak, unless it has steps that are not public today. */
    private void examineVersion(String name, byte[] content) {
        List<String> found = detector.findIn(name, content);
        if (found.isEmpty() || ReleasedFiles.contains(content)) {
            return;
        }
        PublishedReference.Contents jar = PublishedReference.contentsOf(content);
        Set<LabStep> steps = Set.copyOf(jar.steps());
        if (steps.isEmpty()) {
            leaks.addAll(found);
        } else if (published.containsAll(steps)) {
            surplusInHistory.addAll(jar.surplus());
        } else {
            leaks.add(name + " contains code of the reference that is not published: "
                    + names(Sets.difference(steps, published)));
        }
    }

    private static String names(Collection<LabStep> steps) {
        return String.join(", ", LabStep.namesOf(steps));
    }
}
