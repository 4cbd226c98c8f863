// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.collect.Streams;
import io.multiraft.grader.check.ActionKind;
import io.multiraft.grader.check.Diagnosis;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.code.ActingLines;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.code.PendingNote;
import io.multiraft.grader.code.Place;
import io.multiraft.grader.code.TurningPoints;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.probe.Recording.CallLine;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Answers "where in my code?" with a fact of the recorded run: the line that has performed the action which a finding is
 * about, or the condition at which the code has turned away from it. Without such a fact, there is no answer.
 *
 * @param explanation has chosen the events of the finding
 * @param cause the first wrong action, or else the finding
 */
record PlaceFinder(RecordedRun run, Explanation explanation, Finding cause) {
    private static final int MAX_CALLERS = 4;

    /** A line that has run in the event at this position of the timeline. */
    record Found(int event, CallLine line, Place place) {}

    /** The lines of one event: the main one, and the one from which the condition before it has got its answer. */
    List<Found> find(Optional<Diagnosis> diagnosis) {
        if (run.lab() == 0 || run.size() == 0) {
            return List.of();
        }
        Optional<Diagnosis.WrongAction> wrong = diagnosis.flatMap(Diagnosis::wrongAction);
        if (wrong.isEmpty() && cause.property() == Property.CRASH) {
            return run.before(run.size())
                    .limit(2) // the last event may only say that the run has ended
                    .mapToObj(this::exception)
                    .flatMap(Optional::stream)
                    .limit(1)
                    .toList();
        }
        Optional<Found> main = wrong.isPresent()
                ? wrong.get()
                        .event()
                        .position()
                        .flatMap(event -> ofWrongAction(event, wrong.get().action()))
                : suspects().flatMap(event -> ofFinding(event).stream()).findFirst();
        return main.map(this::withContext).orElse(List.of());
    }

    /** The facts of an exception name the callers already, so only the other actions need this. */
    private List<Found> withContext(Found main) {
        int event = main.event();
        List<Place> callers = lines(event).callersOf(main.line()).stream()
                .limit(MAX_CALLERS)
                .map(line -> run.sources().placeOf(run.event(event).number, line, Text::verbatim))
                .toList();
        Optional<Found> answer =
                at(event, lines(event).answerBefore(main.line()), place -> Text.of("place.answer", place));
        return Stream.concat(
                        Stream.of(new Found(event, main.line(), main.place().calledFrom(callers))), answer.stream())
                .toList();
    }

    /** The event at which the page opens, and then the marked ones from the last to the first. */
    private Stream<Integer> suspects() {
        if (kind().equals(Optional.of(ActionKind.RETURN))) { // no other event has returned that value
            return run.before(run.size())
                    .filter(event -> run.event(event).kind == EventKind.TASK)
                    .limit(1)
                    .filter(run::hasOwnCode)
                    .boxed();
        }
        Timeline timeline = explanation.timeline();
        Optional<Integer> named =
                run.laneNamedIn(cause).filter(lane -> run.latestOf(lane).anyMatch(run::hasOwnCode));
        boolean isAboutResult = kind().equals(Optional.of(ActionKind.REPLY)) && run.hasWrongResult();
        // a test that counts calls names no event, and the last of these calls is as good as any
        Stream<Integer> counted = kind().filter(Set.of(ActionKind.COMPACT, ActionKind.PROPOSE)::contains).stream()
                .flatMap(any -> run.before(run.size()).boxed());
        return Streams.concat(Stream.of(timeline.focus()), timeline.keyEvents().reversed().stream(), counted)
                .map(run::nearestWithCode)
                .filter(run::hasOwnCode)
                .filter(event -> isAboutResult || named.isEmpty() || run.isOn(named.get(), event))
                .distinct();
    }

    /** Whether a timer has done the same before the node got its last message, when nothing was missing yet. */
    private boolean isRoutine(int index) {
        Timeline.Event event = run.event(index);
        return event.kind == EventKind.TIMER
                && run.before(index)
                        .filter(earlier -> run.isOn(event.lane, earlier))
                        .dropWhile(earlier -> run.event(earlier).kind != EventKind.MESSAGE)
                        .anyMatch(earlier -> run.event(earlier).path == event.path);
    }

    private Optional<ActionKind> kind() {
        return cause.action().or(() -> switch (cause.property()) {
            case LIVENESS, AVAILABILITY -> Optional.of(ActionKind.MISSING);
            case RPC_BUDGET -> Optional.of(ActionKind.REQUEST);
            default -> Optional.of(ActionKind.REPLY).filter(any -> run.hasWrongResult());
        });
    }

    private Optional<Found> ofWrongAction(int event, Diagnosis.Action action) {
        return message(event, sent -> action.payload().equals(Optional.of(sent.payload)))
                .or(() -> call(event, action.givenMethods()))
                .or(() -> ofFinding(event));
    }

    private Optional<Found> ofFinding(int event) {
        if (kind().isEmpty()) {
            return message(event, sent -> hasEndedRun(event, sent));
        }
        Optional<Found> action = switch (kind().get()) {
            case REQUEST -> preferringLast(event, sent -> !sent.reply);
            case REPLY -> preferringLast(event, sent -> sent.reply).or(() -> result(event));
            case RETURN -> returned(event);
            case WRITE -> write(event);
            case APPLY -> call(event, Set.of("StateMachine.apply", "StateMachine.install"));
            case EXECUTE -> call(event, Set.of("Application.execute", "Application.read"));
            case PROPOSE ->
                call(event, Set.of("Raft.propose", "ReplicatedService.submit", "ReplicatedService.proposeInternal"));
            case COMPACT -> call(event, Set.of("Raft.compact"));
            case STATUS -> change(event);
            case MISSING, DECLARATION -> Optional.empty();
        };
        boolean canBeMissing = kind().get() == ActionKind.MISSING || kind().get() == ActionKind.STATUS;
        return action.or(() -> canBeMissing ? turningPoint(event) : Optional.empty());
    }

    // ---- messages -------------------------------------------------------------------------------------------------

    /** An oracle ends the run at the very message to which it objects. */
    private boolean hasEndedRun(int event, Timeline.SentMessage sent) {
        return run.violatingEvent().equals(Optional.of(event))
                && sent.equals(run.timeline().messages().getLast())
                && sent.lost == null
                && sent.handlingEvents.isEmpty();
    }

    /** Of the messages of an event, the one that has ended the run, or else one to a node that the finding names. */
    private Optional<Found> preferringLast(int event, Predicate<Timeline.SentMessage> isOfKind) {
        return message(event, isOfKind.and(sent -> hasEndedRun(event, sent)))
                .or(() -> message(
                        event,
                        isOfKind.and(
                                sent -> cause.facts().mentions(run.lane(sent.to).name()))))
                .or(() -> message(event, isOfKind));
    }

    private Optional<Found> message(int event, Predicate<Timeline.SentMessage> condition) {
        return Streams.findLast(run.timeline().messages().stream()
                        .filter(sent -> Objects.equals(sent.sendingEventIndex, event))
                        .filter(sent -> sent.label != null || run.lab() == 1) // the others are those of a lower Raft
                        .filter(condition))
                .flatMap(sent -> {
                    String receiver = run.lane(sent.to).name();
                    return sent.reply
                            ? at(
                                    event,
                                    lines(event).thatReplied(sent.payload),
                                    place -> Text.of("place.reply", actor(event), receiver, place))
                            : at(
                                    event,
                                    lines(event).thatSent(sent.payload),
                                    place -> Text.of("place.request", actor(event), sent.method, receiver, place));
                });
    }

    // ---- other actions --------------------------------------------------------------------------------------------

    private Optional<Found> result(int event) {
        if (run.event(event).kind == EventKind.DIRECT) {
            return returned(event);
        }
        return at(
                event,
                lines(event).thatCalled(Set.of("Consumer.accept")),
                place -> Text.of("place.callback", actor(event), place));
    }

    private Optional<Found> returned(int event) {
        return at(event, lines(event).thatReturned(), place -> Text.of("place.result", place));
    }

    private Optional<Found> write(int event) {
        return at(
                event,
                lines(event).withNote(note -> note.kind() == EventCode.Kind.WRITE),
                place -> Text.of("place.write", actor(event), place));
    }

    private Optional<Found> call(int event, Set<String> givenMethods) {
        return givenMethods.stream()
                .sorted()
                .flatMap(method -> at(
                        event,
                        lines(event).thatCalled(Set.of(method)),
                        place -> Text.of("place.call", actor(event), method, place))
                        .stream())
                .findFirst();
    }

    /** The assignment of the number that the finding names. Which field the status shows, only the student knows. */
    private Optional<Found> change(int event) {
        List<Object> values = cause.messageAboutAction().orElseThrow().values();
        if (values.isEmpty() || !(values.getLast() instanceof Long reported)) {
            return Optional.empty();
        }
        return run.codeOf(event).notes().stream()
                .filter(note -> note.value() instanceof Number value && value.longValue() == reported)
                .flatMap(note -> at(
                        event,
                        lines(event).withNote(note::equals),
                        place -> Text.of("place.change", actor(event), nameOfField(note), reported, place))
                        .stream())
                .findFirst();
    }

    private static String nameOfField(PendingNote note) {
        return note.field().substring(note.field().indexOf('.') + 1);
    }

    private Optional<Found> exception(int event) {
        Optional<CallLine> innermost = lines(event).thatThrew();
        Optional<CallLine> own = lines(event).ownThatThrew().filter(line -> !innermost.equals(Optional.of(line)));
        return at(event, own, place -> Text.of("place.call-threw", place))
                .or(() -> at(event, innermost, place -> Text.of("place.ended", place)));
    }

    private Optional<Found> turningPoint(int event) {
        List<String> ofRules = Rule.findAll(cause.reportedRules()).stream()
                .flatMap(rule -> rule.task().stream())
                .flatMap(task -> task.methods().stream())
                .toList();
        Optional<CallLine> condition = new TurningPoints(run.codeOf(event), run.sources(), explanation.bucket())
                .lastIn(ofRules, /* acceptsOthers= */ !isRoutine(event));
        return at(event, condition, place -> Text.of("place.turned-away", actor(event), place));
    }

    private ActingLines lines(int event) {
        return new ActingLines(run.codeOf(event), run.sources(), explanation.bucket());
    }

    private Text actor(int event) {
        return run.event(event).kind == EventKind.DIRECT
                ? Text.of("place.the-code")
                : Text.verbatim(run.lane(run.event(event).lane).name());
    }

    private Optional<Found> at(int event, Optional<CallLine> line, Function<String, Text> sentence) {
        return line.map(found ->
                new Found(event, found, run.sources().placeOf(run.event(event).number, found, sentence)));
    }
}
