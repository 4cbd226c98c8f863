// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a history from a text file. Each line is a call or a return, in one of these formats:
 *
 * <pre>
 * kv-partitioned    {:process 0, :type :invoke|:ok, :f :get|:put|:append, :key "k", :value nil|"v"}
 * kv                {:process 0, :type :invoke|:ok|:fail|:info, :f :get|:put|:append|:delete, :key "k", :value nil|"v"}
 * etcd-register-cas INFO  jepsen.util - 0  :invoke|:ok|:fail|:info  :read|:write|:cas  nil|3|[3 4]|:timed-out
 * </pre>
 *
 * <p>{@code :info} means that the operation never returns; the same {@code :process} must not invoke any further
 * operation. {@code :fail} means that the operation was refused and had no effect (in a {@code kv} file, {@code :value}
 * gives the reason). But for a read in an {@code etcd-register-cas} file, {@code :fail} means that the result is
 * unknown.
 *
 * <p>{@code kv-partitioned} is the format of Porcupine, a checker that partitions such a history by key. In this
 * format, every key initially has the value {@code ""}. In the format {@code kv} no key exists initially, and {@code
 * :value nil} in the return of a get or a delete means that there was no such key.
 */
final class HistoryFile<I, O> {
    private static final Pattern KV_LINE =
            Pattern.compile("\\{:process (\\d{1,9}), :type :(invoke|ok|fail|info), :f :(get|put|append|delete), "
                    + ":key \"(.*?)\", :value (nil|\"(.*)\")\\}\\s*");
    private static final Pattern REGISTER_LINE = Pattern.compile(
            "INFO\\s+jepsen\\.util\\s+-\\s+(\\d{1,9})\\s+"
                    + ":(invoke|ok|fail|info)\\s+:(read|write|cas)\\s+(nil|-?\\d{1,18}|\\[-?\\d{1,18} -?\\d{1,18}\\]|:timed-out)\\s*");

    private record PendingCall<I>(int operation, I input) {}

    private final Path file;
    private final History<I, O> history = new History<>();
    private final Map<String, PendingCall<I>> pendingCalls = new HashMap<>();
    private int lineNumber;

    /** The process in the current line. */
    private String process;

    private HistoryFile(Path file) {
        this.file = file;
    }

    /**
     * Reads a history.
     *
     * @param format one of the formats listed above
     * @throws IllegalArgumentException if the file does not have this format; the message names file and line
     */
    static RecordedHistory<?, ?, ?> read(Path file, String format) throws IOException {
        List<String> lines =
                TextFile.read(file.toString(), Files.readAllBytes(file)).lines().toList();
        return switch (format) {
            case "kv-partitioned", "kv" -> {
                boolean isPorcupineFormat = format.equals("kv-partitioned");
                KvModel model = isPorcupineFormat ? new KvModel(Optional.of("")) : new KvModel();
                yield new HistoryFile<KvModel.Input, KvModel.Output>(file)
                        .parse(lines, KV_LINE, (line, reader) -> parseKvLine(line, reader, isPorcupineFormat), model);
            }
            case "etcd-register-cas" ->
                new HistoryFile<RegisterModel.Input, RegisterModel.Output>(file)
                        .parse(lines, REGISTER_LINE, HistoryFile::parseRegisterLine, new RegisterModel());
            default -> throw new IllegalArgumentException(Text.format("history.unknown-model", file, format));
        };
    }

    private static void parseKvLine(
            Matcher line, HistoryFile<KvModel.Input, KvModel.Output> reader, boolean isPorcupineFormat) {
        KvModel.Kind kind = KvModel.Kind.valueOf(line.group(3).toUpperCase(Locale.ROOT));
        String type = line.group(2);
        Optional<String> value = Optional.ofNullable(line.group(6));
        if (isPorcupineFormat && (kind == KvModel.Kind.DELETE || (!type.equals("invoke") && !type.equals("ok")))) {
            throw new IllegalArgumentException(Text.format("history.unsupported-by-porcupine"));
        }
        boolean isWrite = kind == KvModel.Kind.PUT || kind == KvModel.Kind.APPEND;
        KvModel.Input input = new KvModel.Input(kind, line.group(4), isWrite ? value.orElse("") : "");
        switch (type) {
            case "invoke" -> reader.recordCall(input);
            case "info" -> reader.leavePending();
            case "fail" ->
                reader.recordReturn(reader.pendingInput(), Optional.of(new KvModel.Refused(value.orElse(""))));
            default -> reader.recordReturn(input, Optional.of(parseKvOutput(kind, value, isPorcupineFormat)));
        }
    }

    private static KvModel.Output parseKvOutput(KvModel.Kind kind, Optional<String> value, boolean isPorcupineFormat) {
        return switch (kind) {
            case GET ->
                !isPorcupineFormat && value.isEmpty() ? new KvModel.NoSuchKey() : new KvModel.Found(value.orElse(""));
            case PUT, APPEND -> new KvModel.Done();
            case DELETE -> value.isEmpty() ? new KvModel.NoSuchKey() : new KvModel.Done();
        };
    }

    private static void parseRegisterLine(Matcher line, HistoryFile<RegisterModel.Input, RegisterModel.Output> reader) {
        String kind = line.group(3);
        String value = line.group(4);
        switch (line.group(2)) {
            case "invoke" -> reader.recordCall(parseRegisterInput(kind, value));
            case "info" -> reader.leavePending();
            case "ok" -> {
                Optional<Long> read = kind.equals("read") && !value.equals("nil")
                        ? Optional.of(parseNumber(value))
                        : Optional.empty();
                reader.recordReturn(parseRegisterInput(kind, value), Optional.of(new RegisterModel.Output(read, true)));
            }
            default ->
                reader.recordReturn(
                        kind.equals("read") || value.equals(":timed-out")
                                ? reader.pendingInput()
                                : parseRegisterInput(kind, value),
                        kind.equals("read")
                                ? Optional.empty()
                                : Optional.of(new RegisterModel.Output(Optional.empty(), false)));
        }
    }

    private static RegisterModel.Input parseRegisterInput(String kind, String value) {
        return switch (kind) {
            case "read" -> new RegisterModel.Read();
            case "write" -> new RegisterModel.Write(parseNumber(value));
            default -> {
                if (!value.startsWith("[")) {
                    throw new IllegalArgumentException(Text.format("history.cas-needs-two-values"));
                }
                String[] values = value.substring(1, value.length() - 1).split(" ", -1);
                yield new RegisterModel.CompareAndSet(Long.parseLong(values[0]), Long.parseLong(values[1]));
            }
        };
    }

    private static long parseNumber(String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(Text.format("history.wrong-value"), e);
        }
    }

    private <S> RecordedHistory<S, I, O> parse(
            List<String> lines, Pattern pattern, BiConsumer<Matcher, HistoryFile<I, O>> parser, Model<S, I, O> model) {
        for (String text : lines) {
            lineNumber++;
            Matcher line = pattern.matcher(text);
            try {
                if (line.matches()) {
                    process = line.group(1);
                    parser.accept(line, this);
                } else if (!text.isBlank()) {
                    throw new IllegalArgumentException(Text.format("history.wrong-format"));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(file + ":" + lineNumber + ": " + e.getMessage(), e);
            }
        }
        return new RecordedHistory<>(model, history.operations(), TimeFormat.LINE_NUMBERS);
    }

    private void recordCall(I input) {
        int operation = history.recordCall(Integer.parseInt(process), input, lineNumber);
        if (pendingCalls.put(process, new PendingCall<>(operation, input)) != null) {
            throw new IllegalArgumentException(Text.format("history.overlapping-calls", process));
        }
    }

    private I pendingInput() {
        PendingCall<I> call = pendingCalls.get(process);
        if (call == null) {
            throw new IllegalArgumentException(Text.format("history.return-without-call", process));
        }
        return call.input();
    }

    private void recordReturn(I input, Optional<O> output) {
        if (!pendingInput().equals(input)) {
            throw new IllegalArgumentException(Text.format("history.return-from-other-call", process));
        }
        history.recordReturn(pendingCalls.remove(process).operation(), output, lineNumber);
    }

    /** The operation of the process never returns; a later call by this process is an error. */
    private void leavePending() {
        pendingInput(); // throws if there is no call
    }
}
