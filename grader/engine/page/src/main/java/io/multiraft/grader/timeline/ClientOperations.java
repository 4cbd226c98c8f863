// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Equivalence;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.multiraft.grader.check.ClientCommand;
import io.multiraft.grader.check.history.ExplainedHistory.ExplainedOperation;
import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.harness.ClientEvent;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Operation;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of all clients, from the call to the result. */
final class ClientOperations {
    /** Errors that do not count as results, because the client retries after them. */
    private static final Set<String> RETRIED_ERRORS = Set.of("NOT_LEADER", "TIMEOUT", "WRONG_GROUP");

    /** A string in the notation of {@link FieldText}. An argument can be a whole command in this notation. */
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*?);?\"");

    /** Maximum number of operations that are shown as related to a violation. */
    private static final int MAX_RELATED = 3;

    private final List<Operation> operations = new ArrayList<>();

    /** Maps the identity of a call or a {@link CommandId} to the position of its operation in {@link #operations}. */
    private final Map<Object, Integer> positions = new HashMap<>();

    /** The command of each operation in the notation of findings, by the event of its call. */
    private final Map<Integer, String> notations = new HashMap<>();

    /** The name of the error or the result with which each operation has ended, by the event of its call. */
    private final Map<Integer, String> outcomes = new HashMap<>();

    /** The value that each operation has returned, by the event of its call. */
    private final Map<Integer, String> values = new HashMap<>();

    /** The command of each get and write, by the event of its call. */
    private final Map<Integer, KvCommand> commands = new HashMap<>();

    /** The calls of the commands that the check has attached to its finding. */
    private final Set<Integer> namedCalls = new HashSet<>();

    private boolean areCommandsAttached;

    private final KvOperations history = new KvOperations();
    private final RunNames names;
    private final Subjects subjects;

    ClientOperations(RunNames names, Subjects subjects) {
        this.names = names;
        this.subjects = subjects;
    }

    private String notationOf(Operation operation) {
        return notations.getOrDefault(operation.from(), operation.text());
    }

    List<Operation> operations() {
        return operations;
    }

    /** A client under test reports that a command begins or ends. */
    void observe(int event, int lane, ClientEvent clientEvent) {
        if (clientEvent instanceof ClientEvent.Called called) {
            notations.put(event, FieldText.of(called.command()));
            begin(identityOf(called), lane, names.describe(called), event);
            noteCommand(called.command(), /* isDuplicate= */ false);
        } else if (clientEvent instanceof ClientEvent.Returned returned) {
            String words = ResultText.of(returned.result()).shown();
            end(identityOf(returned.call()), words, event).ifPresent(call -> {
                history.complete(call, event, returned.result());
                outcomes.put(call, ResultText.of(returned.result()).toString());
                if (returned.result() instanceof KvResult.Found found) {
                    values.put(call, found.value().toStringUtf8());
                }
            });
        }
    }

    /** Notes what the operation that has just begun does. */
    void noteCommand(Message content, boolean isDuplicate) {
        if (content instanceof KvCommand command && Subjects.isPlain(command)) {
            Operation last = operations.removeLast();
            boolean writes = command.getOperation() != io.multiraft.kv.rpc.Operation.GET;
            operations.add(last.on(subjects.nameOf(command.getKey()), writes));
            commands.put(last.from(), command);
            if (!isDuplicate) {
                history.call(last.from(), last.lane(), command);
            }
        }
    }

    /** Identifies a call by its event object, because two calls can have the same command. */
    private static Object identityOf(ClientEvent.Called call) {
        return Equivalence.identity().wrap(call);
    }

    private record CommandId(int lane, Object clientId, Object sequence) {}

    /** A client that is scripted by the test sends a request. */
    void observeRequest(int event, int lane, Message request) {
        Object command = field(request, "command");
        if (command instanceof Message message) {
            CommandId key = commandId(lane, request);
            boolean isDuplicate = positions.containsKey(key);
            if (!isDuplicate || operations.get(positions.get(key)).to() != null) {
                String text = names.command(message);
                notations.put(event, FieldText.of(message));
                begin(key, lane, isDuplicate ? Text.format("page.sent-again", text) : text, event);
                noteCommand(message, isDuplicate);
            }
        }
    }

    /** A client that is scripted by the test receives the reply to {@code request}. */
    void observeReply(int event, int lane, Message request, Message reply, String words) {
        if (!RETRIED_ERRORS.contains(String.valueOf(field(reply, "error")))) {
            end(commandId(lane, request), words, event).ifPresent(call -> {
                history.complete(call, event, reply);
                outcomes.put(call, String.valueOf(field(reply, "error")));
                if (reply instanceof KvReply ofStore) {
                    values.put(call, ofStore.getValue().toStringUtf8());
                }
            });
        }
    }

    private static CommandId commandId(int lane, Message request) {
        return new CommandId(lane, field(request, "client_id"), field(request, "sequence"));
    }

    private static Object field(Message message, String name) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        return field == null ? null : message.getField(field);
    }

    /**
     * Annotates the operations with the explanation of why their results contradict each other.
     *
     * @param laneOfClient returns the lane of a client; null if it has none
     */
    void explain(List<ExplainedOperation> explained, IntFunction<Integer> laneOfClient, List<Event> events) {
        for (ExplainedOperation each : explained) {
            Integer lane = laneOfClient.apply(each.client());
            for (int i = 0; i < operations.size(); i++) {
                Operation known = operations.get(i);
                boolean isSame = lane != null
                        && known.lane() == lane
                        && known.order() == 0
                        && events.get(known.from()).time == each.callTime();
                if (isSame && (each.order() > 0 || each.hasImpossibleResult())) {
                    operations.set(i, known.explainedAs(each));
                    break;
                }
            }
        }
    }

    /**
     * The call and return events of the latest operations that have the most of the strings in {@code arguments} as
     * their key or value; none if no operation has any.
     */
    Set<Integer> relatedEvents(List<Argument> arguments) {
        Set<String> named = stringsIn(arguments);
        ToLongFunction<Operation> matchCount =
                each -> stringsIn(notationOf(each)).filter(named::contains).count();
        long maxMatches =
                Math.max(1, operations.stream().mapToLong(matchCount).max().orElse(0));
        return operations.reversed().stream()
                .filter(each -> matchCount.applyAsLong(each) == maxMatches)
                .limit(MAX_RELATED)
                .flatMap(each -> each.callAndReturn().stream())
                .collect(Collectors.toSet());
    }

    /** Null unless the operation is a get or a write. */
    KvCommand commandOf(Operation operation) {
        return commands.get(operation.from());
    }

    /** Finds the operations of the {@code commands} that a check has attached to its finding. */
    void name(List<ClientCommand> commands, IntFunction<Integer> laneOfClient, List<Event> events) {
        areCommandsAttached = !commands.isEmpty();
        for (ClientCommand command : commands) {
            Integer lane = laneOfClient.apply(command.client());
            operations.stream()
                    .filter(each -> Objects.equals(lane, each.lane()))
                    .filter(each -> events.get(each.from()).time >= command.callMicros())
                    .findFirst()
                    .filter(each -> events.get(each.from()).time <= command.returnMicros())
                    .ifPresent(each -> namedCalls.add(each.from()));
        }
    }

    /** These operations. */
    Stream<Operation> named() {
        return operations.stream().filter(each -> namedCalls.contains(each.from()));
    }

    /**
     * The writes that a finding with these {@code arguments} is about. Unless the check has attached its commands, these
     * are the latest ones whose key and value it names, and those that a wrong result follows.
     */
    Stream<Operation> writesNamedIn(List<Argument> arguments) {
        if (areCommandsAttached) {
            return named().filter(Operation::writes);
        }
        Set<String> named = stringsIn(arguments);
        Stream<Operation> quoted = operations.reversed().stream()
                .filter(each ->
                        stringsIn(notationOf(each)).filter(named::contains).count() > 1)
                .limit(MAX_RELATED);
        Stream<Operation> followed = operations.stream()
                .filter(each -> each.problem() != null)
                .flatMap(wrong -> lastWriteBefore(wrong).stream());
        return Stream.concat(quoted, followed).filter(Operation::writes);
    }

    private static Set<String> stringsIn(List<Argument> arguments) {
        return arguments.stream()
                .filter(argument -> argument.type() == Argument.Type.KEY || argument.type() == Argument.Type.TEXT)
                .map(argument -> argument.value().toString())
                .flatMap(value -> stringsIn(value.contains("\"") ? value : '"' + value + '"'))
                .collect(Collectors.toSet());
    }

    /** Whether the {@code arguments} of a finding contain the key, a value or the outcome of an operation. */
    boolean isNamedIn(List<Argument> arguments, Operation operation) {
        Stream<String> outcome =
                Stream.ofNullable(outcomes.get(operation.from())).flatMap(name -> stringsIn('"' + name + '"'));
        return hasValueIn(arguments, operation)
                || Stream.concat(stringsIn(notationOf(operation)), outcome).anyMatch(stringsIn(arguments)::contains);
    }

    /** Whether they contain the value that it has returned. */
    boolean hasValueIn(List<Argument> arguments, Operation operation) {
        return Stream.ofNullable(values.get(operation.from()))
                .flatMap(value -> stringsIn('"' + value + '"'))
                .anyMatch(stringsIn(arguments)::contains);
    }

    /** The first operation whose result no order of the recorded ones explains. */
    Optional<Operation> firstImpossibleResult() {
        return history.firstImpossibleResult()
                .flatMap(call ->
                        operations.stream().filter(each -> each.from() == call).findFirst());
    }

    /** The operation that has returned last. */
    Optional<Operation> lastCompleted() {
        return operations.stream().filter(each -> each.to() != null).max(Comparator.comparing(Operation::to));
    }

    /** Removes the operations of these lanes that have no result, because it would not be seen. */
    void forgetPending(IntPredicate lanes) {
        for (int position = operations.size() - 1; position >= 0; position--) {
            int removed = position;
            if (operations.get(removed).to() == null
                    && lanes.test(operations.get(removed).lane())) {
                operations.remove(removed);
                positions.values().remove(removed);
                positions.replaceAll((key, other) -> other > removed ? other - 1 : other);
            }
        }
    }

    /** The operation that began with {@code key}; empty if it is forgotten. */
    Optional<Operation> find(Object key) {
        return Optional.ofNullable(positions.get(key)).map(operations::get);
    }

    /** The last write to the key of {@code later} that had returned when it was called, without an error if possible. */
    Optional<Operation> lastWriteBefore(Operation later) {
        return operations.stream()
                .filter(each -> each.writes() && each.key().equals(later.key()))
                .filter(each -> each.to() != null && each.to() < later.from())
                .max(Comparator.comparing((Operation each) -> history.hasSucceeded(each.from()))
                        .thenComparing(Operation::to));
    }

    Optional<Operation> lastRead(String key) {
        return operations.stream()
                .filter(each -> each.to() != null
                        && !each.writes()
                        && stringsIn(notationOf(each)).anyMatch(key::equals))
                .max(Comparator.comparing(Operation::to));
    }

    /** Marks an operation as the one that the finding objects to. */
    void blame(Operation wrong, List<Event> events) {
        operations.set(operations.indexOf(wrong), wrong.withProblem(Text.format("page.see-finding")));
        Event last = events.get(wrong.to() == null ? wrong.from() : wrong.to());
        last.marks.removeIf(mark -> mark.kind() == MarkKind.RESULT);
        last.mark(
                MarkKind.REFUSAL,
                "✗ " + wrong.text() + " → " + (wrong.to() == null ? Text.format("page.ui.no-result") : wrong.result()));
    }

    /** The strings in a command, without the semicolon that ends an appended token. */
    private static Stream<String> stringsIn(String notation) {
        return QUOTED.matcher(notation).results().map(match -> match.group(1)).filter(string -> !string.isEmpty());
    }

    void begin(Object key, int lane, String text, int event) {
        positions.put(key, operations.size());
        operations.add(Operation.of(lane, text, event));
    }

    /** Returns the event of the call; empty if the operation is unknown, or has already ended. */
    Optional<Integer> end(Object key, String result, int event) {
        Integer position = positions.get(key);
        if (position == null || operations.get(position).to() != null) {
            return Optional.empty();
        }
        operations.set(position, operations.get(position).withResult(result, event));
        return Optional.of(operations.get(position).from());
    }
}
