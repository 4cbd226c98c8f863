// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Assignment;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.plan.CourseReview;
import io.multiraft.grader.publish.ReferenceFiles;
import io.multiraft.grader.publish.RepositoryUpdate;
import io.multiraft.grader.publish.StudentRepository;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.Start;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.text.Language;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates a repository for students, and beside it the jars with the reference of each assignment. */
@Command(name = "new")
final class CourseNewCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", descriptionKey = "DIR")
    private Path folder;

    @Option(names = "--labs", paramLabel = "1-N")
    private String range;

    @Option(names = "--empty")
    private boolean isEmpty;

    @Override
    public Integer call() {
        Path repository = folder.toAbsolutePath().normalize();
        ReferenceFiles jars = new ReferenceFiles(repository, this::printLine);
        Path references = jars.unpublished();
        List<String> labs = labs(LabHome.path(), range);
        Stream.of(repository, references).filter(Files::exists).findFirst().ifPresent(existing -> {
            throw new IllegalArgumentException(existing + " already exists; choose another folder, or delete it first");
        });
        new CourseReview(LabHome.path()).requireFeasible().warnings().forEach(this::printLine);
        StudentRepository content =
                new StudentRepository(LabHome.path(), labs, Language.current(), isEmpty ? Start.EMPTY : Start.SKELETON);
        content.write(repository);
        RepositoryUpdate.notePublished(content, repository);
        printLine("wrote the repository for your students to " + folder);
        jars.write(LabHome.path(), labs);
        printLine("wrote the finished code to " + folder.resolveSibling(references.getFileName())
                + "; publish each file after the deadline of its assignment, as ./lab course plan shows");
        printLine("next command: ./lab course check " + ShellWords.quoted(folder.toString()));
        return ExitCode.OK;
    }

    /** The labs from lab 1 up to the last one of the {@code range} of {@code --labs}, or else of the course. */
    static List<String> labs(Path home, String range) {
        List<String> all = Skeleton.labs(home);
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "this repository does not contain the reference, from which the skeletons"
                            + " are generated; run the command in your clone of the project");
        }
        String last = range == null ? lastLabOfCourse(home) : "lab" + range.replaceFirst("^1-", "");
        if (!all.contains(last)) {
            throw new IllegalArgumentException(
                    "--labs must be 1, or a range that begins with 1, because each lab builds on"
                            + " the earlier ones: for example 1-" + all.size() + ", not " + range);
        }
        List<String> labs = all.subList(0, all.indexOf(last) + 1);
        for (Assignment assignment : Course.of(home).assignments()) {
            String needed = Scope.of(home, assignment.name()).lastLab();
            if (!labs.contains(needed) && !Collections.disjoint(labs, assignment.labs())) {
                throw new IllegalArgumentException("the assignment " + assignment.name() + " also needs " + needed
                        + "; add this lab with --labs 1-" + needed.substring("lab".length()));
            }
        }
        return labs;
    }

    /** The last lab that the course of the repository {@code home} assigns or gives. */
    static String lastLabOfCourse(Path home) {
        Course course = Course.of(home);
        return Stream.concat(
                        course.given().stream().map(LabStep::lab),
                        course.assignments().stream().flatMap(each -> each.labs().stream()))
                .max(Comparator.naturalOrder())
                .orElse(Layer.RAFT.lab());
    }
}
