// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.launcher.LabHome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Says that a course has handed out the skeleton of a lab before the skeletons were frozen. Today's tasks name methods
 * that it lacks, so its students keep the handouts of that release.
 */
public record EarlierSkeleton(String lab, String release) {
    /** Empty if the student in {@code home} has begun with today's skeleton, or has asked for it since. */
    public static Optional<EarlierSkeleton> in(Path home, String lab) {
        Path repository = LabHome.repositoryOf(home);
        Path file = repository.resolve(fileOf(lab));
        if (!Files.exists(file) || Files.exists(SkeletonFolder.hashFile(repository, lab))) {
            return Optional.empty();
        }
        return Optional.of(new EarlierSkeleton(lab, TextFile.read(file).strip()));
    }

    /** The path of the file in which {@code course update} names the release. */
    public static String fileOf(String lab) {
        return "grader/earlier-skeletons/" + lab + ".txt";
    }

    /** The path of this release's version of {@code page}, which may have an anchor. */
    public String versionOf(String page) {
        return page.replace(".md", "-" + release + ".md");
    }

    /** The command with which a student changes to today's skeleton. */
    public String freshStart() {
        return "./lab skeleton . --lab " + lab + " --replace-lab";
    }
}
