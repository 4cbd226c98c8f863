// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.FindingTrait;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.explore.Player;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.explore.Position.Cause;
import io.multiraft.grader.explore.Start;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.options.LayerOptions;
import io.multiraft.grader.puzzle.Answer;
import io.multiraft.grader.puzzle.Puzzle;
import io.multiraft.grader.puzzle.PuzzleCode;
import io.multiraft.grader.puzzle.Puzzles;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import io.multiraft.grader.report.ShellWords;
import io.multiraft.grader.run.CodeRequest;
import io.multiraft.grader.run.Replay;
import io.multiraft.grader.run.RunInput;
import io.multiraft.grader.run.StoredSchedule;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.LiveCode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A run that is being edited. Each view plays it on the code as it is now. A method that throws an exception changes
 * nothing; it rejects its input with an {@link IllegalArgumentException}. Not thread-safe.
 */
public final class RunSession {
    private static final long AFTER_ALL_EVENTS = 999_999_999;
    private static final long MAX_EVENTS_BACK = 256;

    private final Path home;
    private final ImplementationChoice choice;
    private final Player player;
    private final PuzzleCode puzzleCode;
    private final Supplier<Puzzles> puzzles;
    private final Supplier<TestCase> forkedTest;
    private final RunSaving saving;
    /** The runs of the puzzles that were left for another one. */
    private final Map<String, Draft> drafts = new HashMap<>();

    private Draft draft;
    private long version;

    /** The last view; null before the first one. */
    private Shown shown;

    /** {@code start} has the classes of the view, so that its code can be shown even if the sources have changed since. */
    private record Shown(RunView view, Start start) {
        boolean hasEndlessLoop() {
            return view.position().end() != null
                    && view.position().end().facts().has(FindingTrait.ENDLESS);
        }
    }

    /** A state of the session: the puzzle or system that is open, and the number of changes so far. */
    public record Revision(String run, long version) {}

    /** {@code choice} does not matter for a puzzle. */
    public RunSession(Path home, ImplementationChoice choice, Player player, OpenRun first) {
        this.home = home;
        this.choice = choice;
        this.player = player;
        this.puzzleCode = new PuzzleCode(home);
        this.puzzles = Suppliers.memoize(() -> new Puzzles(home));
        this.forkedTest = Suppliers.memoize(() -> new TestCatalogue(home)
                .select(List.of(first.schedule()
                        .map(StoredSchedule::test)
                        .orElseGet(() -> first.run().seededTest().orElseThrow().name())))
                .get(0));
        this.saving = new RunSaving(home, new SolvedPuzzles(home, puzzleCode, player), puzzles);
        this.draft = Draft.of(first);
    }

    /**
     * The code to run: the student's own as soon as the first step of the system's lab is written. Unless {@code
     * options} say otherwise, the reference replaces it before that, and replaces unfinished earlier labs.
     */
    public static ImplementationChoice chooseCode(LayerOptions options, RunFile run, Consumer<String> onNotice) {
        LabDescription lab = run.system().lab();
        String firstStep = requiredSteps(lab).get(0).name();
        return run.puzzle().isPresent() || run.firstEvent().isPresent()
                ? options.choice()
                : options.runnableChoice(
                        step -> LabStep.isOptional(step) || step.compareTo(firstStep) > 0, lab.layers(), onNotice);
    }

    private static List<LabStep> requiredSteps(LabDescription lab) {
        return lab.steps().stream().filter(step -> !step.optional()).toList();
    }

    private Optional<Puzzle> puzzleOf(Draft state) {
        return state.run().puzzle().flatMap(line -> puzzles.get().answeredBy(state.run()));
    }

    public Revision revision() {
        RunFile run = draft.run();
        return new Revision(
                run.puzzle()
                        .map(line -> line.arguments().get(0))
                        .orElse(run.system().word()),
                version);
    }

    public RunView view() {
        return changeTo(draft);
    }

    /** The last view, without playing the run again; empty if there has been none. */
    public Optional<RunView> lastView() {
        return Optional.ofNullable(shown).map(Shown::view);
    }

    private RunView changeTo(Draft next) {
        return commit(next, play(next));
    }

    /** The only place in which the run changes. All that can fail has been done before. */
    private RunView commit(Draft next, Shown played) {
        version += next.equals(draft) ? 0 : 1;
        draft = next;
        shown = played;
        return played.view();
    }

    /** The code of the event with this number, and of some before it. A puzzle has none, because it is the reference. */
    public LiveCode.Result code(long event) {
        if (draft.run().puzzle().isPresent()) {
            return LiveCode.Result.missing(Text.of("code.not-in-puzzles"));
        }
        CodeRequest.Attempt attempt = shown != null && shown.hasEndlessLoop()
                ? CodeRequest.Attempt.AFTER_ENDLESS_LOOP
                : CodeRequest.Attempt.FIRST;
        return player.record(
                shown == null ? start(draft.open()) : shown.start(),
                draft.performed(),
                CodeRequest.of(ShownSource.of(choice), event, Purpose.of(home)).as(attempt));
    }

    private Shown play(Draft state) {
        Optional<Puzzle> puzzle = puzzleOf(state);
        if (puzzle.isPresent()) {
            return new Shown(viewOfPuzzle(puzzle.get(), state), null);
        }
        Start start = start(state.open());
        return new Shown(viewOfSystem(start, state), start);
    }

    private RunView viewOfSystem(Start start, Draft state) {
        RunFile run = state.run();
        SystemKind system = start.setup().system();
        Position position = player.play(start, state.performed());
        LabStep step = start.fork() == null
                ? Iterables.getLast(requiredSteps(system.lab()))
                : LabStep.named(forkedTest.get().step());
        return new RunView(
                system.word(),
                start.classes().layers().entrySet().stream()
                        .map(layer -> layer.getKey().label() + ": "
                                + (layer.getValue().packageName().contains(".solutions.")
                                        ? "reference"
                                        : choice.of(layer.getKey())))
                        .collect(Collectors.joining(", ")),
                run.actions(),
                position,
                position.end() == null ? null : RunView.Problem.of(position.end(), Optional.of(step)),
                null,
                run.firstEvent().map(event -> describeFork(event, position)).orElse(null),
                start.fork() == null ? system.keyOfEachBucket() : List.of());
    }

    private RunView.Fork describeFork(long event, Position position) {
        Position.End failure =
                position.origin() == null ? position.end() : position.origin().failure();
        return new RunView.Fork(
                event,
                Text.format(
                        "page.ui.test-and-step",
                        forkedTest.get().shownTitle(),
                        forkedTest.get().step()),
                failure == null ? null : GradeReport.Failure.shownLine(failure.facts()));
    }

    private Start start(OpenRun open) {
        RunFile run = open.run();
        if (run.firstEvent().isEmpty()) {
            return Start.of(
                    new LayerCompiler(home).compile(choice, run.system().lab().layers()), run);
        }
        TestCase test = forkedTest.get();
        RunInput input = run.seededTest()
                .<RunInput>map(seeded -> new RunInput.Seed(seeded.seed()))
                .orElseGet(() ->
                        new RunInput.WithSchedule(open.schedule().orElseThrow().schedule()));
        return new Start(
                Replay.of(home, choice, test).classes(),
                RunFile.of(SystemKind.of(test.lab(), test.step()).orElseThrow()),
                new Start.Fork(test.method(), input, run.firstEvent().orElseThrow()),
                null,
                false);
    }

    private RunView viewOfPuzzle(Puzzle puzzle, Draft state) {
        RunFile run = state.run();
        Optional<Answer> compared = state.compared().map(Draft.Comparison::answer);
        Answer answer = compared.orElseGet(() -> Answer.of(puzzle, state.performed(), puzzleCode, player));
        RunFile played =
                run.first(Math.min(state.count(), answer.faulty().steps().size()));
        Position position = compared.isEmpty() ? answer.faulty() : player.play(puzzleCode.faulty(puzzle), played);
        SolvedPuzzles solved = new SolvedPuzzles(home, puzzleCode, player);
        List<RunView.Choice> others = puzzles.get().all().stream()
                .map(each -> new RunView.Choice(each.name(), each.label().shown(), solved.contains(each)))
                .toList();
        RunView.Task task = new RunView.Task(
                puzzle.name(),
                puzzle.shown().fault(),
                puzzle.harm().goal().shown(),
                puzzle.shown().hints(),
                puzzle.controls(),
                position.brokenRule() == null ? null : GradeReport.Failure.shownLine(position.brokenRule()),
                answer.verdict().shown(),
                answer.counts() ? puzzle.ruleText().shown() : null,
                answer.counts() ? Difference.of(answer) : null,
                compared.isPresent() ? Difference.in(answer, played.actions().size() - 1) : null,
                compared.isPresent() ? player.play(puzzleCode.correct(puzzle), played) : null,
                others);
        SystemKind system = puzzle.setup().system();
        RunView.Problem problem = position.end() == null || position.endsWith(Cause.HARM)
                ? null
                : RunView.Problem.of(position.end(), Optional.empty());
        return new RunView(system.word(), "", run.actions(), position, problem, task, null, system.keyOfEachBucket());
    }

    /** Performs an action after the first {@code after} ones, in place of those that follow. */
    public RunView add(int after, String action) {
        RunFile before = draft.run().first(Math.max(0, after));
        RunFile longer = before.with(action);
        int actions = before.actions().size() + 1;
        boolean isComparing = draft.compared().isPresent();
        if (isComparing || longer.actions().size() != actions) {
            throw new InvalidRunException(
                    0, Text.of(isComparing ? "explore.only-comparing" : "explore.not-one-action"));
        }
        Draft next = Draft.of(draft.open().with(longer));
        Shown played = play(next);
        Position position = played.view().position();
        if (position.steps().size() < actions) {
            boolean isAtFault =
                    position.end().line() == longer.actions().getLast().number();
            throw new InvalidRunException(0, isAtFault ? position.end().facts() : Text.of("explore.has-ended"));
        }
        return commit(next, played);
    }

    /** Undoes or redoes actions, so that this many remain. */
    public RunView goTo(int actions) {
        return changeTo(draft.at(actions));
    }

    /** Shows a run that solves its puzzle on both systems, at their first difference; or ends that. */
    public RunView compare(boolean showsBoth) {
        Draft single = draft.withoutComparison();
        return changeTo(puzzleOf(single)
                .filter(puzzle -> showsBoth)
                .map(puzzle -> Answer.of(puzzle, single.performed(), puzzleCode, player))
                .filter(Answer::counts)
                .map(answer -> new Draft(
                        single.open(),
                        Difference.of(answer).step() + 1,
                        Optional.of(new Draft.Comparison(answer, single.count()))))
                .orElse(single));
    }

    /**
     * Changes from one puzzle to another. The first one keeps its run until it is opened again. If the saved answer is
     * no valid run, the puzzle begins anew, and {@code onInvalidAnswer} is told why.
     */
    public RunView openPuzzle(String name, Consumer<Text> onInvalidAnswer) {
        Optional<Puzzle> current = puzzleOf(draft);
        if (current.isEmpty()) {
            return view();
        }
        Puzzle next = puzzles.get().named(name);
        drafts.put(current.get().name(), draft.withoutComparison());
        Optional<Draft> left = Optional.ofNullable(drafts.get(next.name()))
                .filter(kept -> !kept.run().actions().isEmpty());
        return changeTo(left.orElseGet(() -> Draft.of(answerTo(next, onInvalidAnswer))));
    }

    private OpenRun answerTo(Puzzle puzzle, Consumer<Text> onInvalidAnswer) {
        try {
            return OpenRun.answerTo(puzzle, home);
        } catch (IllegalArgumentException e) {
            onInvalidAnswer.accept(Text.of("explore.invalid-answer", e.getMessage()));
            return new OpenRun(home.resolve(puzzle.answerPath()), RunFile.ofPuzzle(puzzle.name()), Optional.empty());
        }
    }

    /** Continues the test's run after another event. All actions are undone. */
    public RunView forkAt(long event) {
        return draft.run().firstEvent().isEmpty()
                ? view()
                : changeTo(Draft.of(draft.open().with(draft.run().startingAfter(event)))
                        .at(0));
    }

    /** Continues the test's run before its last event, and before a faulty message that only waits for a disk. */
    public RunView forkBeforeEnd() {
        RunView whole = forkAt(AFTER_ALL_EVENTS);
        Position.End end = whole.position().end();
        // the finding about a transaction can name the request that has caused it, long before the end
        List<Long> causes = end.property() == Property.LINEARIZABILITY
                ? List.copyOf(new Finding(end.property(), end.facts()).events())
                : List.of();
        long event = Math.max(0, Iterables.getFirst(causes, whole.position().events()) - 1);
        for (long back = 1; event > 0 && back <= MAX_EVENTS_BACK && failsByItself(event); back *= 2) {
            event = Math.max(0, event - back);
        }
        return forkAt(event);
    }

    /** Like each action, {@code heal} first lets the disks sync. */
    private boolean failsByItself(long event) {
        RunFile healed = draft.run().first(0).startingAfter(event).with("heal");
        return play(Draft.of(draft.open().with(healed))).view().problem() != null;
    }

    /** What the file of the run contains. */
    public SavedRun saved() {
        return saving.inspect(draft.toSave());
    }

    /** Saves the run without the actions that are undone, and says where. */
    public Text save() {
        RunWriter.Result result = saving.save(draft.toSave());
        draft = new Draft(
                new OpenRun(result.file(), draft.run(), draft.open().schedule()), draft.count(), draft.compared());
        String implementation = choice.defaultImplementation();
        String option =
                draft.run().puzzle().isPresent() || implementation.equals("mine") ? "" : " --impl " + implementation;
        return Text.sentences(
                Text.of("explore.saved", ShellWords.quoted(saving.nameOf(result.file())) + option),
                Optional.ofNullable(saved().gradedFile())
                        .map(file -> Text.of("explore.ui.answer.elsewhere", file))
                        .orElse(Text.EMPTY),
                result.copy()
                        .map(path -> Text.of("explore.kept", path.getFileName()))
                        .orElse(Text.EMPTY));
    }
}
