// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.cli;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.hunt.Baseline;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.KeyPrinter;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.search.BugSearch;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.options.Subcommand;
import io.multiraft.grader.run.ProgressLine;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Plants a bug in a copy of the student's code. The key of each hunt is a file beside its folder. */
@Command(name = "hunt")
public final class HuntCommand extends Subcommand {

    static final ImplementationChoice OWN_CODE = ImplementationChoice.all("mine");

    @Parameters(paramLabel = "STEP", descriptionKey = "STEP", arity = "0..1")
    private String stepName;

    @Option(names = "--seed", paramLabel = "N")
    private Long seed;

    @Option(names = "--reveal")
    private boolean reveals;

    @Option(names = "--time-limit", paramLabel = "MINUTES")
    private int minutes = 5;

    private final Path home = LabHome.repositoryOf(LabHome.path());
    private final Path hunts = home.resolve(".lab/hunts");

    @Override
    public Integer call() {
        if (minutes < 1) {
            throw new IllegalArgumentException(Text.format("usage.not-positive", "--time-limit"));
        } else if (stepName != null && !reveals) {
            return plant(LabStep.named(stepName));
        }
        HuntFolder hunt = chosenHunt();
        if (HuntFolder.current().isEmpty() && !hunt.fitsThisGrader()) {
            printNotice(Text.format("hunt.other-grader"));
        }
        if (hunt.isSolved()) {
            printEnd(hunt, out());
        } else if (hunt.hasOriginalCode()) {
            printRestored(hunt, out());
        } else if (reveals) {
            printKey(hunt, out());
        } else {
            printInstructions(hunt);
        }
        return ExitCode.OK;
    }

    /** The hunt of this folder, or else the last one that fits the arguments. */
    private HuntFolder chosenHunt() {
        if (stepName == null && HuntFolder.current().isPresent()) {
            return HuntFolder.current().get();
        }
        return earlierHunts()
                .filter(hunt -> seed == null || hunt.equals(folder(hunt.step(), seed)))
                .max(Comparator.comparing(hunt -> keyOf(hunt).toFile().lastModified()))
                .orElseThrow(() -> new IllegalArgumentException(Text.format("hunt.none")));
    }

    private Stream<HuntFolder> earlierHunts() {
        if (!Files.isDirectory(hunts)) {
            return Stream.empty();
        }
        return FileAccess.list(hunts).stream()
                .filter(LabHome::isHunt)
                .map(HuntFolder::new)
                .filter(hunt -> stepName == null || hunt.step().equals(LabStep.named(stepName)));
    }

    private HuntFolder folder(LabStep step, long number) {
        return new HuntFolder(hunts.resolve(step.name() + "-" + number));
    }

    private long firstUnusedNumber(LabStep step) {
        long number = 1;
        while (Files.exists(folder(step, number).path())) {
            number++;
        }
        return number;
    }

    private static Path keyOf(HuntFolder hunt) {
        return hunt.path().resolveSibling(hunt.path().getFileName() + ".json");
    }

    /** Empty for the copy of a meeting, whose key only the assistant has. */
    static Optional<PlantedBug> readKey(HuntFolder hunt) {
        Path file = keyOf(hunt);
        try {
            return Files.exists(file) ? Optional.of(Json.read(file, PlantedBug.class)) : Optional.empty();
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException(Text.format("hunt.damaged-key", file), e);
        }
    }

    private int plant(LabStep step) {
        TestCatalogue catalogue = new TestCatalogue();
        List<TestCase> ofStep = catalogue.select(List.of(step.name()));
        Baseline baseline = measureBaseline(step);
        if (baseline.among(ofStep).isEmpty()) {
            printNotice(Text.format("hunt.not-passed", step.name()));
            return ExitCode.FAILURE;
        }
        int failed = (int) ofStep.stream().filter(test -> !test.hidden()).count()
                - baseline.among(ofStep).size();
        if (failed > 0) {
            printLine(Text.format("hunt.tests-left-out", failed, step.name()));
        }
        return searchAndPlant(step, baseline);
    }

    private int searchAndPlant(LabStep step, Baseline baseline) {
        printLine(Text.format("hunt.searching", step.name(), minutes));
        SortedMap<String, byte[]> code = HuntFolder.codeIn(home);
        long number = seed != null ? seed : firstUnusedNumber(step);
        HuntFolder hunt = folder(step, number);
        PlantedBug.Request request = new PlantedBug.Request(
                step.name(),
                number,
                bugsOfOtherHunts(hunt),
                /* avoided= */ Set.of(),
                minutes,
                /* sandbox= */ null,
                baseline,
                /* planted= */ null);
        try (BugSearch search = new BugSearch(home, home, request)) {
            search.notes().forEach(note -> printNotice(note.shown()));
            Optional<PlantedBug> bug = search.find();
            if (bug.isEmpty()) {
                printNotice(
                        search.isOver()
                                ? Text.format("hunt.out-of-time", step.name(), minutes)
                                : Text.format("hunt.no-bug", step.name()));
                return ExitCode.FAILURE;
            }
            Json.writeDurably(keyOf(hunt), bug.get());
            hunt.write(code, bug.get());
            hunt.updateProject();
        }
        printInstructions(hunt);
        printLine(Text.format("hunt.repeat", step.name(), Long.toString(number)));
        return ExitCode.OK;
    }

    private Set<String> bugsOfOtherHunts(HuntFolder hunt) {
        Set<String> ids = new HashSet<>();
        for (HuntFolder other : earlierHunts().toList()) {
            if (!other.equals(hunt)) {
                readKey(other).ifPresent(bug -> ids.add(bug.id()));
            }
        }
        return ids;
    }

    /** The progress stays as it is. */
    private Baseline measureBaseline(LabStep step) {
        printLine(Text.format("hunt.checking", step.lab()));
        ProgressLine line = new ProgressLine(err());
        Baseline baseline = Baseline.measure(home, step, "mine", HuntFolder.codeIn(home), Optional.empty(), line);
        line.clear();
        return baseline;
    }

    private void printInstructions(HuntFolder hunt) {
        printLine(Text.format("hunt.planted", hunt.step().name()));
        if (!hunt.path().equals(LabHome.path())) {
            printLine("    cd " + LabHome.path().relativize(hunt.path()));
        }
        printLine(Text.format("hunt.commands"));
        if (Files.exists(keyOf(hunt))) {
            printLine(Text.format("hunt.give-up"));
        }
    }

    static void printEnd(HuntFolder hunt, PrintWriter out) {
        out.println(Text.format("hunt.solved", hunt.step().name()));
        printKey(hunt, out);
    }

    static void printRestored(HuntFolder hunt, PrintWriter out) {
        out.println(Text.format("hunt.restored"));
        printKey(hunt, out);
    }

    private static void printKey(HuntFolder hunt, PrintWriter out) {
        PlantedBug bug = readKey(hunt).orElse(null);
        if (bug == null) {
            out.println(Text.format("hunt.no-key"));
            return;
        }
        new KeyPrinter(out).print(bug);
    }
}
