// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.load.Layer;
import io.multiraft.grader.skeleton.Skeleton;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks that a repository can be given to students: it contains no code of the reference and no hidden tests, and
 * its given code is unchanged.
 *
 * @param home the repository to compare with, which must contain the reference
 */
public record RepositoryCheck(Path home) {
    /**
     * Returns one line for each problem of the repository in {@code folder}. The jars with which instructors publish
     * the reference are no problem, but cause {@code notes}.
     *
     * @throws IllegalArgumentException if {@code folder} is not a repository for students
     */
    public List<String> problemsOf(Path folder, Consumer<String> notes) {
        if (folder.toAbsolutePath().normalize().equals(home)) {
            throw new IllegalArgumentException(folder + " is your own repository, which contains the reference; name"
                    + " the repository for your students, which ./lab course new creates");
        }
        List<String> labs = Skeleton.labs(home).stream()
                .filter(lab -> Files.isDirectory(folder.resolve(Skeleton.moduleOf(home, lab))))
                .toList();
        if (labs.isEmpty()) {
            throw new IllegalArgumentException(folder + " is not a repository for students: it has no folder "
                    + Layer.RAFT.module() + "; ./lab course new creates one");
        }
        List<String> problems = new ArrayList<>(new LeakSearch(home, folder, notes).leaks());
        problems.addAll(
                new GivenFiles(StudentRepository.like(folder, home, labs).files()).problemsIn(folder));
        return problems;
    }
}
