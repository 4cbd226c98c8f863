// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.text.Language;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the source files that students start with. */
@Command(name = "skeleton")
final class SkeletonCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", descriptionKey = "DIR")
    private Path folder;

    @Option(names = "--up-to", paramLabel = "STEP")
    private String lastFinishedStep;

    @Option(names = "--keep-edited")
    private boolean keepsEdited;

    @Override
    public Integer call() {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new IllegalArgumentException(folder + " is a file, not a folder");
        }
        String lastStep =
                lastFinishedStep == null ? "" : LabStep.named(lastFinishedStep).name();
        SkeletonFolder target = new SkeletonFolder(folder);
        List<Skeleton> skeletons = Skeleton.labs(LabHome.path()).stream()
                .map(lab -> Skeleton.upTo(lastStep, LabHome.path(), lab).in(Language.current()))
                .toList();
        if (skeletons.isEmpty()) {
            throw new IllegalArgumentException(
                    "this repository does not contain the reference, from which the skeletons are generated");
        }
        List<String> modified = new ArrayList<>();
        skeletons.forEach(skeleton -> modified.addAll(target.modifiedFiles(skeleton)));
        if (!modified.isEmpty() && !keepsEdited) {
            throw new IllegalArgumentException(
                    "nothing was written, because these files were edited: " + String.join(", ", modified)
                            + "; add --keep-edited to write only the other files, or choose another folder");
        }
        skeletons.forEach(skeleton -> {
            target.writeUnmodified(skeleton);
            int written =
                    skeleton.files().size() - target.modifiedFiles(skeleton).size();
            printLine("wrote " + written + " files to " + folder.resolve(skeleton.module()));
        });
        modified.forEach(file -> printLine("kept " + file));
        return ExitCode.OK;
    }
}
