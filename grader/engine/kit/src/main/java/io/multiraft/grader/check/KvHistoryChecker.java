// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.history.ExplainedHistory;
import io.multiraft.grader.check.history.History;
import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.RecordedHistory;
import io.multiraft.grader.check.history.TimeFormat;
import io.multiraft.grader.check.history.ValueExcerpt;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvLimits;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Records the operations of all clients of the key-value store and checks them. Simple violations, such as an append
 * that was executed twice, are detected as soon as a result shows them. At the end of a run, the whole history must be
 * linearizable.
 */
public final class KvHistoryChecker {

    /**
     * Prefix of the keys whose values are only changed by appending tokens. Each token is appended once, so that a lost
     * or repeated append can be detected. In the value, a semicolon follows each token.
     */
    public static final String TOKEN_KEY_PREFIX = "a";

    /** The limit of the linearizability check. A history that needs more steps is undecided and does not pass. */
    private static final long MAX_SEARCH_STEPS = 4_000_000;

    private static final int MAX_SHOWN_CHARACTERS = 120;

    private final History<KvModel.Input, KvModel.Output> history = new History<>();
    private final Map<Integer, KvCommand> pendingCommands = new HashMap<>();
    private final Map<String, Set<String>> acknowledgedTokens = new HashMap<>();

    /** For each key, the total size of the values in all commands so far. The key's value cannot be longer. */
    private final Map<ByteString, Long> sentBytesByKey = new HashMap<>();

    private long completedCount;
    private Optional<String> lastReadValue = Optional.empty();

    /**
     * A token that no other write contains, followed by a semicolon. {@code number} counts all puts and appends of
     * {@code client}. For example, the 17th write of client 3 contains {@code 3.17;}.
     */
    public static String tokenWithSemicolon(int client, long number) {
        return client + "." + number + ";";
    }

    /**
     * Records that a client called an operation.
     *
     * @return the number of the operation, for {@link #recordReturn}
     */
    public int recordCall(int client, KvCommand command, long nowMicros) {
        int operation = history.recordCall(client, input(command), nowMicros);
        pendingCommands.put(operation, command);
        sentBytesByKey.merge(command.getKey(), (long) command.getValue().size(), Long::sum);
        return operation;
    }

    /** Records that an operation returned {@code result}, and checks it as far as this is possible immediately. */
    public void recordReturn(int operation, KvResult result, long nowMicros) {
        KvCommand command = pendingCommands.remove(operation);
        if (result instanceof KvResult.GaveUp) {
            return; // the command may still be executed, so the operation stays pending in the history
        }
        history.recordReturn(operation, Optional.of(output(result)), nowMicros);
        if (result instanceof KvResult.TooLarge) {
            checkMayExceedLimit(command);
        }
        completedCount++;
        String key = text(command.getKey());
        if (command.getOperation() == Operation.GET) {
            lastReadValue =
                    result instanceof KvResult.Found found ? Optional.of(text(found.value())) : Optional.empty();
        }
        if (!key.startsWith(TOKEN_KEY_PREFIX)) {
            return;
        }
        if (result instanceof KvResult.Found found) {
            checkTokens(key, text(found.value()));
        } else if (command.getOperation() == Operation.APPEND && result instanceof KvResult.Done) {
            acknowledgedTokens
                    .computeIfAbsent(key, each -> new LinkedHashSet<>())
                    .addAll(tokens(text(command.getValue())));
        }
    }

    /**
     * Checks that the store may reject {@code command} as too large. {@link KvModel} accepts a rejection in every
     * state, so without this check a store that rejects all commands would be linearizable.
     */
    private void checkMayExceedLimit(KvCommand command) {
        KvLimits limits = KvLimits.DEFAULT;
        long maxValueBytes = command.getOperation() == Operation.APPEND
                ? sentBytesByKey.get(command.getKey())
                : command.getValue().size();
        Violation.require(
                command.getKey().size() > limits.maxKeyBytes() || maxValueBytes > limits.maxValueBytes(),
                Property.LINEARIZABILITY,
                () -> Text.of(
                        "history.not-too-large",
                        new KvModel().operationText(input(command), Optional.empty()),
                        limits.maxKeyBytes(),
                        limits.maxValueBytes(),
                        input(command).key()));
    }

    /** Checks that no token occurs twice and that each client's tokens are in the order in which it appended them. */
    private void checkTokens(String key, String value) {
        Set<String> found = new HashSet<>();
        Map<String, Long> lastNumbers = new HashMap<>();
        for (String token : tokens(value)) {
            int dot = token.indexOf('.');
            Long number = Longs.tryParse(token.substring(dot + 1));
            if (dot < 0 || number == null) {
                continue; // no client has written this, which the check for linearizability will report
            }
            String client = token.substring(0, dot);
            Long previous = lastNumbers.put(client, number);
            if (!found.add(token)) {
                throw exactlyOnceViolation(
                                Text.of("history.appended-twice", token, key, clientOf(token)), describe(value))
                        .about(writesOf(key, token));
            } else if (previous != null && previous > number) {
                throw exactlyOnceViolation(
                                Text.of(
                                        "history.appends-reordered",
                                        clientOf(token),
                                        token,
                                        key,
                                        client + "." + previous),
                                describe(value, token + ";", client + "." + previous + ";"))
                        .about(writesOf(key, token, client + "." + previous));
            }
        }
    }

    /** The number of the client that has written {@code token}; a string if the code under test has damaged the token. */
    private static Object clientOf(String token) {
        String client = token.split("\\.", -1)[0];
        return Objects.requireNonNullElse(Longs.tryParse(client), client);
    }

    private static Violation exactlyOnceViolation(Text facts, Text value) {
        return new Violation(Property.EXACTLY_ONCE, Property.LINEARIZABILITY, Text.sentences(facts, value));
    }

    /**
     * Checks that {@code value}, the final value of {@code key}, contains every acknowledged append. Call this only
     * when no client sends appends any more.
     */
    public void checkNoAppendIsLost(String key, Optional<String> value) {
        Collection<String> present = tokens(value.orElse(""));
        for (String token : acknowledgedTokens.getOrDefault(key, Set.of())) {
            if (!present.contains(token)) {
                Text facts = value.isEmpty()
                        ? Text.of("history.appended-key-lost", token, key, clientOf(token))
                        : Text.sentences(
                                Text.of("history.append-lost", token, key, clientOf(token)), describe(value.get()));
                throw new Violation(Property.LINEARIZABILITY, Property.EXACTLY_ONCE, facts).about(writesOf(key, token));
            }
        }
    }

    /** The commands that have written one of the {@code wanted} tokens to {@code key}. */
    private List<ClientCommand> writesOf(String key, String... wanted) {
        return history.operations().stream()
                .filter(each -> each.input().key().equals(key))
                .filter(each -> !Collections.disjoint(tokens(each.input().value()), List.of(wanted)))
                .map(each -> new ClientCommand(each.client(), each.callTime(), each.returnTime()))
                .toList();
    }

    /**
     * Checks whether the history is linearizable. If the check of the whole history exceeds its limit, prefixes are
     * checked. A violation in a prefix is a violation of the whole history; otherwise the verdict is
     * {@link Verdict.Undecided}.
     */
    public Verdict<KvModel.Input, KvModel.Output> verdict() {
        return history().checkPrefixIfUndecided(MAX_SEARCH_STEPS);
    }

    /** The history of all operations so far. */
    public RecordedHistory<?, KvModel.Input, KvModel.Output> history() {
        return new RecordedHistory<>(new KvModel(), history.operations(), TimeFormat.MICROSECONDS);
    }

    /**
     * Checks that the whole history is linearizable.
     *
     * @throws Violation if it is not linearizable
     * @throws IllegalStateException if the check exceeds its limit
     */
    public void checkLinearizable() {
        RecordedHistory<?, KvModel.Input, KvModel.Output> recorded = history();
        Verdict<KvModel.Input, KvModel.Output> verdict = recorded.checkPrefixIfUndecided(MAX_SEARCH_STEPS);
        if (verdict instanceof Verdict.NotLinearizable<KvModel.Input, KvModel.Output> violation) {
            throw new Violation(Property.LINEARIZABILITY, violation.facts(recorded.timeFormat()))
                    .withHistory(ExplainedHistory.of(recorded, verdict));
        } else if (verdict instanceof Verdict.Undecided<KvModel.Input, KvModel.Output>) {
            throw new IllegalStateException("the linearizability check of "
                    + history.operations().size() + " operations exceeded its limit of " + MAX_SEARCH_STEPS + " steps");
        }
    }

    /** The value that the last completed Get returned; empty if the key did not exist, or if no Get has completed. */
    public Optional<String> lastReadValue() {
        return lastReadValue;
    }

    /** The number of operations whose result is known. */
    public long completedCount() {
        return completedCount;
    }

    /** The number of operations that were called, including pending ones. */
    public long operationCount() {
        return history.operations().size();
    }

    private static List<String> tokens(String value) {
        return Splitter.on(';').omitEmptyStrings().splitToList(value);
    }

    private static Text describe(String value, String... namedTokens) {
        return Text.of("history.value-is", ValueExcerpt.of(value, MAX_SHOWN_CHARACTERS, namedTokens));
    }

    private static KvModel.Input input(KvCommand command) {
        KvModel.Kind kind = KvModel.Kind.valueOf(command.getOperation().name());
        return new KvModel.Input(kind, text(command.getKey()), text(command.getValue()));
    }

    private static KvModel.Output output(KvResult result) {
        return switch (result) {
            case KvResult.Found found -> new KvModel.Found(text(found.value()));
            case KvResult.NoSuchKey _ -> new KvModel.NoSuchKey();
            case KvResult.TooLarge tooLarge ->
                new KvModel.Refused(Text.english("history.longer-than", tooLarge.limitBytes()));
            case null, default -> new KvModel.Done();
        };
    }

    /** Converts arbitrary bytes to a string with one character per byte. */
    private static String text(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }
}
