// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.progress.ProgressFile;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Runs the tests of a step, and again whenever the student's code changes. A single thread handles all events: keys,
 * results and changes of the code. It polls the source files, because network drives and virtual machines do not report
 * file changes.
 */
public final class Watch {
    private static final long POLL_INTERVAL_MILLIS = 100;

    private final Path home;
    private final Purpose purpose;
    private final TestCatalogue catalogue;
    private final UnaryOperator<List<TestCase>> selection;
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
    private final WorkersWithSpare workers =
            new WorkersWithSpare(Runtime.getRuntime().availableProcessors());
    private LabStep step;
    private String sourcesHash;
    private StepRun run;
    private WatchScreen screen;
    private boolean quit;

    /**
     * Watches the student's code of {@code step} in the repository {@code home}.
     *
     * @param selection chooses those tests of a step that are run
     */
    public Watch(Path home, TestCatalogue catalogue, LabStep step, UnaryOperator<List<TestCase>> selection) {
        this.home = home;
        this.purpose = Purpose.of(home);
        this.catalogue = catalogue;
        this.selection = selection;
        this.step = step;
    }

    /** Runs until the user quits. */
    public void run() {
        try (Terminal terminal = Terminal.open();
                workers) {
            Thread.ofPlatform().name("keys").daemon().start(this::readKeys);
            sourcesHash = ProgressFile.sourceHash(home, step.lab());
            startTests(Optional.empty());
            while (!quit) {
                terminal.show(screen.lines(terminal.columns()));
                awaitEvent();
            }
            run.cancel();
        }
    }

    private void readKeys() {
        for (int key = Terminal.readKey(); key >= 0; key = Terminal.readKey()) {
            char pressed = Character.toLowerCase((char) key);
            if (pressed == 'q') {
                break; // another read would take input that is meant for the shell
            }
            events.add(() -> handleKey(pressed));
        }
        events.add(() -> quit = true);
    }

    /** Waits for the next event, or until the code has changed. */
    private void awaitEvent() {
        try {
            Runnable event = null;
            while (event == null && !restartIfCodeHasChanged()) {
                event = events.poll(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            }
            if (event != null) {
                event.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            quit = true;
        }
    }

    private boolean restartIfCodeHasChanged() {
        String currentHash;
        try {
            currentHash = ProgressFile.sourceHash(home, step.lab());
        } catch (UncheckedIOException e) {
            return false; // an editor is probably replacing a file
        }
        if (currentHash.equals(sourcesHash)) {
            return false;
        }
        sourcesHash = currentHash;
        restart(screen.failedTest());
        return true;
    }

    private void restart(Optional<TestCase> failedBefore) {
        run.cancel();
        startTests(failedBefore);
    }

    /**
     * Starts with the test that has failed before, so that the student soon knows whether it passes now. The checks of
     * the tasks follow, because they tell what to write next: first those of the current task and of the next one.
     */
    private void startTests(Optional<TestCase> failedBefore) {
        boolean hasTasks = purpose.runsChecks() && !LabTask.of(step.name()).isEmpty();
        List<TestCase> tests = selection.apply(catalogue.allWithChecks().stream()
                .filter(test -> test.step().equals(step.name()) && (hasTasks || !test.isOnlyInCheck()))
                .toList());
        List<TestCase> order = new ArrayList<>(tests);
        int current = new ProgressFile(home)
                .tasksOf(step.name())
                .current()
                .map(LabTask::number)
                .orElse(1);
        List<String> checks = LabTask.of(step.name()).stream()
                .sorted(Comparator.comparing(task -> task.number() != current && task.number() != current + 1))
                .flatMap(task -> task.tests().stream())
                .toList();
        order.sort(Comparator.comparing(
                test -> checks.contains(test.name()) ? checks.indexOf(test.name()) : checks.size()));
        failedBefore.ifPresent(test -> {
            order.remove(test);
            order.add(0, test);
        });
        StepStart start = StepStart.of(home, step);
        screen = new WatchScreen(home, catalogue, step, tests, failedBefore, start);
        List<TestCase> earlierChecks = hasTasks ? catalogue.checksBefore(step) : List.of();
        if (!earlierChecks.isEmpty()) {
            screen.expectEarlierChecks();
        }
        run = new StepRun(home, order, earlierChecks, workers, screen, events::add);
        run.start(start);
    }

    private void handleKey(char key) {
        switch (key) {
            case 'h' -> screen.showNextHint();
            case 'l' -> screen.showOrHideList();
            case 'r' -> restart(screen.failedTest());
            case 'p' ->
                screen.page().ifPresent(page -> DesktopBrowser.open(page.toUri().toString()));
            case 'n' -> goToNextStep();
            default -> {
                // any other key only draws the screen again, for example after the window has changed
            }
        }
    }

    private void goToNextStep() {
        Optional<LabStep> next = catalogue.stepAfter(step);
        if (screen.isStepComplete() && next.isPresent() && purpose != Purpose.HUNT) {
            step = next.get();
            sourcesHash = ProgressFile.sourceHash(home, step.lab());
            restart(Optional.empty());
        }
    }
}
