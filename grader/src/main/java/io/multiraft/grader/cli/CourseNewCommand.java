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
import io.multiraft.grader.text.Language;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a repository for students, and beside it the jars with the reference of each lab. */
@Command(name = "new")
final class CourseNewCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", descriptionKey = "DIR")
    private Path folder;

    @Option(names = "--labs", paramLabel = "1-N")
    private String range;

    @Override
    public Integer call() {
        Path repository = folder.toAbsolutePath().normalize();
        Path references = repository.resolveSibling(repository.getFileName() + "-reference");
        List<String> labs = labs(Skeleton.labs(LabHome.path()), range);
        Stream.of(repository, references).filter(Files::exists).findFirst().ifPresent(existing -> {
            throw new IllegalArgumentException(existing + " already exists; choose another folder, or delete it first");
        });
        StudentRepository content = new StudentRepository(LabHome.path(), labs, Language.current());
        content.write(repository);
        RepositoryUpdate.notePublished(content, repository);
        printLine("wrote the repository for your students to " + folder);
        for (String lab : labs) {
            FileAccess.write(
                    references.resolve(ReferenceJar.fileName(lab)),
                    PublishedReference.jar(LabHome.path(), lab, this::printLine));
        }
        printLine("wrote the finished labs to " + folder.resolveSibling(references.getFileName())
                + "; publish each file after the deadline of its lab");
        printLine("next command: ./lab course check " + folder);
        return ExitCode.OK;
    }

    /** The labs that {@code --labs} selects: from lab 1 up to and including the last one of its range. */
    static List<String> labs(List<String> all, String range) {
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "this repository does not contain the reference, from which the skeletons"
                            + " are generated; run the command in your clone of the project");
        }
        if (range == null) {
            return all;
        }
        String last = "lab" + range.replaceFirst("^1-", "");
        if (!all.contains(last)) {
            throw new IllegalArgumentException(
                    "--labs must be 1, or a range that begins with 1, because each lab builds on"
                            + " the earlier ones: for example 1-" + all.size() + ", not " + range);
        }
        return all.subList(0, all.indexOf(last) + 1);
    }
}
