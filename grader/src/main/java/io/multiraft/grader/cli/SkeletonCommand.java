// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.skeleton.LabPackage;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;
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

    @Option(names = "--replace-lab")
    private boolean replacesLab;

    @Option(names = "--empty")
    private boolean isEmpty;

    @Option(names = "--lab", paramLabel = "LAB")
    private String labName;

    @Override
    public Integer call() {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new IllegalArgumentException(Text.format("skeleton.not-a-folder", folder));
        }
        Optional<LabStep> lastStep = Optional.ofNullable(lastFinishedStep).map(LabStep::named);
        boolean hasReference = !Skeleton.labs(LabHome.path()).isEmpty();
        if (!hasReference && lastStep.isPresent()) {
            throw new IllegalArgumentException(
                    Text.format("skeleton.only-fresh", lastStep.get().lab()));
        }
        List<String> labs = chosenLabs();
        if (isEmpty) {
            writeEmptyStart(labs);
        } else if (!replacesLab) {
            writeLabs(labs, lastStep, hasReference);
        } else if (keepsEdited) {
            throw new IllegalArgumentException(Text.format("skeleton.replace-or-keep"));
        } else if (lastStep.isPresent() && labs.contains(lastStep.get().lab())) {
            replaceLab(lastStep.get().lab(), lastStep);
        } else if (lastStep.isEmpty() && labName != null) {
            replaceLab(labs.get(0), lastStep);
        } else {
            throw new IllegalArgumentException(
                    Text.format(hasReference ? "skeleton.replace-needs-step" : "skeleton.replace-needs-lab"));
        }
        return ExitCode.OK;
    }

    private List<String> chosenLabs() {
        List<String> available = Skeleton.availableLabs(LabHome.path());
        if (available.isEmpty()) {
            throw new IllegalArgumentException(Text.format("skeleton.no-reference"));
        }
        if (labName == null) {
            return available;
        }
        String lab = labName.replaceFirst("(?i)^(lab)?", "lab");
        if (!available.contains(lab)) {
            throw new IllegalArgumentException(Text.format("skeleton.no-such-lab", labName, Text.list(available)));
        }
        return List.of(lab);
    }

    private void writeLabs(List<String> labs, Optional<LabStep> lastStep, boolean hasReference) {
        Map<Boolean, List<LabPackage>> byOwnDesign = labs.stream()
                .map(lab -> new LabPackage(LabHome.path(), folder, lab))
                .collect(Collectors.partitioningBy(LabPackage::hasOwnDesign));
        List<LabPackage> packages = byOwnDesign.get(false);
        List<String> edited = packages.stream()
                .flatMap(each -> each.editedFiles().keySet().stream())
                .toList();
        if (!edited.isEmpty() && !keepsEdited) {
            throw new IllegalArgumentException(Text.format(
                    hasReference ? "skeleton.edited" : "skeleton.edited-in-course", String.join(", ", edited)));
        }
        Optional<Language> translation = packages.stream()
                .flatMap(each -> each.language().stream())
                .filter(language -> language != Language.ENGLISH)
                .findFirst();
        boolean translates = Language.current() != Language.ENGLISH;
        boolean isAboutLanguage = lastStep.isEmpty() && (translates || translation.isPresent());
        for (LabPackage each : packages) {
            if (isAboutLanguage) {
                changeLanguage(each);
            } else {
                changeSteps(each, lastStep.map(LabStep::name).orElse(""));
            }
        }
        for (LabPackage own : byOwnDesign.get(true)) {
            String step = lastStep.filter(last -> last.lab().compareTo(own.lab()) >= 0)
                    .map(last -> " --up-to " + lastOwnStep(own, last.name()))
                    .orElse("");
            printLine(Text.format("skeleton.own-design", own.lab(), quoted(folder), step));
        }
        if (!translates && translation.isPresent()) {
            printLine(Text.format(
                    "skeleton.language-changed",
                    quoted(folder),
                    translation.get().code()));
        }
    }

    private void writeEmptyStart(List<String> labs) {
        if (lastFinishedStep != null || keepsEdited) {
            throw new IllegalArgumentException(
                    Text.format("skeleton.empty-and-option", keepsEdited ? "--keep-edited" : "--up-to"));
        }
        for (String name : labs) {
            LabPackage lab = new LabPackage(LabHome.path(), folder, name);
            Optional<Path> saved = lab.writeEmptyStart(languageFor(lab))
                    .map(path -> folder.resolve(path).normalize());
            saved.ifPresent(path -> printLine(Text.format("skeleton.saved", name, path)));
            printLine(Text.format(
                    "skeleton.empty",
                    folder.resolve(lab.folder()).normalize(),
                    Text.page(LabDescription.named(name).handout() + "#the-contract")));
            saved.ifPresent(path -> printWayBack(lab, path));
        }
        if (folder.toAbsolutePath().normalize().equals(LabHome.path())) {
            LabStep.REQUIRED.stream()
                    .filter(step -> labs.contains(step.lab()))
                    .findFirst()
                    .ifPresent(first -> printLine(Text.format("skeleton.next-step", first.name())));
        }
    }

    /** A reader who has chosen Chinese comments keeps them. */
    private static Language languageFor(LabPackage lab) {
        return lab.language().filter(old -> old != Language.ENGLISH).orElse(Language.current());
    }

    private void changeLanguage(LabPackage lab) {
        String filled = lab.lastFilledStep();
        write(lab, filled, Language.current());
        lab.editedFiles().keySet().forEach(file -> printLine(Text.format("skeleton.kept", file)));
        if (!filled.isEmpty()) {
            printLine(Text.format("skeleton.stays-filled", lab.lab(), filled));
        }
    }

    private void changeSteps(LabPackage lab, String lastStep) {
        String filled = lab.lastFilledStep();
        write(lab, lastStep, Language.current());
        boolean leavesGaps = false;
        for (Map.Entry<String, SortedSet<String>> file : lab.editedFiles().entrySet()) {
            List<String> gaps = file.getValue().stream()
                    .filter(step -> step.compareTo(lastStep) <= 0)
                    .toList();
            leavesGaps |= !gaps.isEmpty();
            printLine(
                    gaps.isEmpty()
                            ? Text.format("skeleton.kept", file.getKey())
                            : Text.format("skeleton.kept-with-gaps", file.getKey(), Text.list(gaps)));
        }
        if (leavesGaps) {
            printLine(Text.format("skeleton.fill-gaps", lab.lab(), quoted(folder), lastOwnStep(lab, lastStep)));
        }
        if (filled.compareTo(lastStep) > 0) {
            printLine(Text.format("skeleton.emptied", lab.lab(), lastOwnStep(lab, filled), quoted(folder)));
        }
    }

    /** The last step of {@code lab} that does not come after {@code step}. */
    private static String lastOwnStep(LabPackage lab, String step) {
        return LabStep.namesOf(LabDescription.named(lab.lab()).steps()).stream()
                .filter(name -> name.compareTo(step) <= 0)
                .reduce(step, (earlier, later) -> later);
    }

    private void replaceLab(String name, Optional<LabStep> lastStep) {
        LabPackage lab = new LabPackage(LabHome.path(), folder, name);
        Optional<Path> saved = lab.moveAside().map(path -> folder.resolve(path).normalize());
        saved.ifPresent(path -> printLine(Text.format("skeleton.saved", lab.lab(), path)));
        write(lab, lastStep.map(LabStep::name).orElse(""), languageFor(lab));
        lastStep.ifPresentOrElse(this::printFilledSteps, () -> printLine(Text.format("skeleton.fresh", name)));
        saved.ifPresent(path -> {
            printLine(Text.format("skeleton.compare", quoted(path), quotedFolderOf(lab)));
            printWayBack(lab, path);
        });
        if (lab.isInClone()) {
            lastStep.flatMap(step -> new TestCatalogue().stepAfter(step))
                    .ifPresent(next -> printLine(Text.format("skeleton.next-step", next.name())));
        }
    }

    private void printFilledSteps(LabStep step) {
        printLine(Text.format("skeleton.replaced", step.lab(), step.name()));
        step.extendsLayer()
                .ifPresent(layer ->
                        printLine(Text.format("skeleton.also-in-lab", step.name(), layer.lab(), quoted(folder))));
    }

    private void printWayBack(LabPackage lab, Path saved) {
        boolean isWindows = File.separatorChar == '\\';
        printLine(Text.format(
                isWindows ? "skeleton.go-back-on-windows" : "skeleton.go-back", quoted(saved), quotedFolderOf(lab)));
    }

    private String quotedFolderOf(LabPackage lab) {
        return quoted(folder.resolve(lab.folder()).normalize());
    }

    private void write(LabPackage lab, String lastStep, Language language) {
        int count = lab.write(lastStep, language);
        printLine(
                Text.format("skeleton.wrote", count, folder.resolve(lab.folder().getName(0))));
    }

    private static String quoted(Path path) {
        return ShellWords.quoted(path.toString());
    }
}
