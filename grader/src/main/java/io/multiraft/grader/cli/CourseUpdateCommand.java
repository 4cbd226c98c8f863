// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.plan.CourseReview;
import io.multiraft.grader.publish.ReferenceFiles;
import io.multiraft.grader.publish.RepositoryUpdate;
import io.multiraft.grader.publish.StudentRepository;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.skeleton.Skeleton;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
        List<String> ofCourse = CourseNewCommand.labs(home, null);
        List<String> present = Skeleton.labs(home).stream()
                .filter(lab -> Files.isDirectory(repository.resolve(Skeleton.moduleOf(home, lab))))
                .toList();
        if (present.isEmpty()
                || Files.exists(repository.resolve("solutions"))
                || !Files.isDirectory(repository.resolve("grader"))) {
            throw new IllegalArgumentException(
                    folder + " is not a repository for students; name a folder that ./lab course new has created");
        }
        for (String file : List.of(Course.PATH, Points.PROPERTIES)) {
            if (Files.exists(repository.resolve(file)) && !Files.exists(home.resolve(file))) {
                throw new IllegalArgumentException(
                        folder + " has " + file + ", but this clone does not, so nothing was updated;"
                                + " copy the file into this clone, or delete it in " + folder
                                + " if the course no longer needs it");
            }
        }
        new CourseReview(home).requireFeasible().warnings().forEach(this::printLine);
        List<String> labs;
        if (range != null) {
            labs = CourseNewCommand.labs(home, range);
        } else if (ofCourse.containsAll(present) && hasWholeCourse(repository, present)) {
            labs = ofCourse;
        } else {
            labs = CourseNewCommand.labs(home, present.getLast().substring("lab".length()));
        }
        if (!labs.containsAll(present)) {
            throw new IllegalArgumentException(
                    "--labs cannot remove a lab, and " + folder + " has " + String.join(", ", present));
        }
        RepositoryUpdate.apply(StudentRepository.like(repository, home, labs), repository)
                .forEach(this::printLine);
        new ReferenceFiles(repository, this::printLine).write(home, labs);
        Course course = Course.of(home);
        if (course.hasFile() && !labs.containsAll(ofCourse)) {
            printLine("note: the course file has later labs than this repository; add them with --labs 1-"
                    + ofCourse.size());
        }
        printLine("next command: ./lab course check " + ShellWords.quoted(folder.toString()));
        return ExitCode.OK;
    }

    /** Whether the repository has all labs of its own course file, so that {@code --labs} has held back none. */
    private static boolean hasWholeCourse(Path repository, List<String> present) {
        try {
            return present.contains(CourseNewCommand.lastLabOfCourse(repository));
        } catch (IllegalArgumentException e) {
            return false; // somebody has changed this copy of the course file, which the update replaces
        }
    }
}
