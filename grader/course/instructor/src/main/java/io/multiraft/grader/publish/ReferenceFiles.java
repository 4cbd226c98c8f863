// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Publication;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.ReferenceJar;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Keeps the files with the reference up to date: all of them in a folder beside the students' repository, and those that the
 * instructor has published in it.
 *
 * @param out receives a line for each change
 */
public record ReferenceFiles(Path repository, Consumer<String> out) {
    /** The folder from which the instructor publishes. */
    public Path unpublished() {
        return repository.resolveSibling(repository.getFileName() + "-reference");
    }

    /** Writes the files for these {@code labs} of the course in {@code home}. Only given steps become public by this. */
    public void write(Path home, List<String> labs) {
        Map<Publication, byte[]> jars = PublishedReference.jars(home, Publication.of(Course.of(home), labs), out);
        boolean isFirstTime = !Files.exists(unpublished());
        for (Path file : ReferenceJar.filesIn(unpublished())) {
            if (jars.keySet().stream().noneMatch(each -> file.endsWith(each.fileName()))) {
                FileAccess.runUnchecked(() -> Files.delete(file));
                out.accept("removed " + file + ", which belongs to no assignment any more");
            }
        }
        jars.forEach((publication, content) -> {
            Path file = unpublished().resolve(publication.fileName());
            if (replace(file, content) && !isFirstTime) {
                out.accept("updated " + file);
            }
            updatePublished(publication, content);
        });
    }

    private void updatePublished(Publication publication, byte[] content) {
        Path file = repository.resolve(ReferenceJar.FOLDER).resolve(publication.fileName());
        boolean isGiven = publication.name().equals(Publication.GIVEN);
        if (!isGiven && !Files.exists(file)) {
            return;
        }
        List<LabStep> added = new ArrayList<>(publication.content());
        for (Path published : ReferenceJar.filesIn(file.getParent())) {
            PublishedReference.Contents jar = contentsOf(published);
            added.removeAll(jar.steps());
            added.removeAll(jar.surplus());
        }
        boolean isIntact = !isGiven && !contentsOf(file).steps().isEmpty();
        if (isIntact && !added.isEmpty()) {
            out.accept("kept " + file + ", because its new version would also publish "
                    + String.join(", ", LabStep.namesOf(added)) + "; copy it from " + unpublished()
                    + " when nobody can hand that in any more");
        } else if (replace(file, content)) {
            out.accept("updated " + file + ", which has " + String.join(", ", LabStep.namesOf(publication.content())));
        }
    }

    private static PublishedReference.Contents contentsOf(Path jar) {
        return PublishedReference.contentsOf(FileAccess.readBytes(jar));
    }

    /** Returns whether the file has changed. */
    private static boolean replace(Path file, byte[] content) {
        boolean differs = !Files.exists(file) || !Arrays.equals(content, FileAccess.readBytes(file));
        if (differs) {
            FileAccess.write(file, content);
        }
        return differs;
    }
}
