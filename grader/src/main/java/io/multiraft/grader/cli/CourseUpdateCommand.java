// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ReferenceJar;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.publish.PublishedReference;
import io.multiraft.grader.publish.RepositoryUpdate;
import io.multiraft.grader.publish.StudentRepository;
import io.multiraft.grader.skeleton.Skeleton;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Brings a repository for students up to date. */
@Command(name = "update")
final class CourseUpdateCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", descriptionKey = "DIR")
    private Path folder;

    @Option(names = "--labs", paramLabel = "1-N")
    private String range;

    @Override
    public Integer call() {
        Path home = LabHome.path();
        Path repository = folder.toAbsolutePath().normalize();
        List<String> all = CourseNewCommand.labs(Skeleton.labs(home), null);
        List<String> present = all.stream()
                .filter(lab -> Files.isDirectory(repository.resolve(Skeleton.moduleOf(home, lab))))
                .toList();
        if (present.isEmpty()
                || Files.exists(repository.resolve("solutions"))
                || !Files.isDirectory(repository.resolve("grader"))) {
            throw new IllegalArgumentException(
                    folder + " is not a repository for students; name a folder that ./lab course new has created");
        }
        List<String> labs = CourseNewCommand.labs(
                all, range == null ? present.get(present.size() - 1).substring("lab".length()) : range);
        if (!labs.containsAll(present)) {
            throw new IllegalArgumentException(
                    "--labs cannot remove a lab, and " + folder + " has " + String.join(", ", present));
        }
        RepositoryUpdate.apply(new StudentRepository(home, labs, StudentRepository.languageOf(repository)), repository)
                .forEach(this::printLine);
        Path unpublished = repository.resolveSibling(repository.getFileName() + "-reference");
        for (String lab : labs) {
            Path jar = repository.resolve(ReferenceJar.FOLDER).resolve(ReferenceJar.fileName(lab));
            updateReference(
                    lab,
                    Stream.of(jar, unpublished.resolve(jar.getFileName()))
                            .filter(file -> Files.exists(file.equals(jar) ? jar : unpublished))
                            .toList());
        }
        printLine("next command: ./lab course check " + folder);
        return ExitCode.OK;
    }

    /** The reference is compiled against the given code. One that was not published is not added to the repository. */
    private void updateReference(String lab, List<Path> jars) {
        if (!jars.isEmpty()) {
            byte[] content = PublishedReference.jar(LabHome.path(), lab, this::printLine);
            for (Path jar : jars) {
                if (!Files.exists(jar) || !Arrays.equals(content, FileAccess.readBytes(jar))) {
                    FileAccess.write(jar, content);
                    printLine("updated " + jar);
                }
            }
        }
    }
}
