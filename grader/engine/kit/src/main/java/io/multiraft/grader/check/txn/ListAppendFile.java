// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.protobuf.ByteString;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/**
 * Reads a history of Jepsen's list-append workload, with its events in the order of real time:
 *
 * <pre>
 * {:process 0, :type :invoke, :value [[:append 7 2] [:r 8 nil]]}
 * {:process 0, :type :ok,     :value [[:append 7 2] [:r 8 [1 3]]]}
 * </pre>
 *
 * <p>{@code :fail} means no effect, and {@code :info} or no return means an unknown outcome. The process {@code
 * :nemesis} is skipped. The list {@code [1 3]} becomes the value {@code (1)(3)}, and an empty one a missing key.
 */
final class ListAppendFile {
    private record OpenCall(int number, Transaction transaction) {}

    private final TxnHistoryChecker history = new TxnHistoryChecker();
    private final Map<Integer, OpenCall> openCalls = new HashMap<>();

    private ListAppendFile() {}

    static TxnHistoryChecker read(Path file) {
        ListAppendFile reader = new ListAppendFile();
        EdnReader edn = new EdnReader(textOf(file));
        try {
            edn.forEachMap(event -> reader.add(event, edn.line()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ":" + edn.line() + ": " + e.getMessage(), e);
        }
        if (reader.history.size() == 0) {
            throw new IllegalArgumentException(Text.format("txn-history.empty-file", file));
        }
        return reader.history;
    }

    private static String textOf(Path file) {
        if (!file.toString().toLowerCase(Locale.ROOT).endsWith(".gz") || !Files.isRegularFile(file)) {
            return TextFile.read(file);
        }
        try (InputStream packed = Files.newInputStream(file);
                InputStream in = new GZIPInputStream(packed)) {
            return TextFile.read(file.toString(), in.readNBytes(TextFile.MAX_BYTES + 1));
        } catch (IOException e) {
            throw new IllegalArgumentException(Text.format("txn-history.not-gzip", file), e);
        }
    }

    private void add(Map<?, ?> event, int line) {
        String name = String.valueOf(event.get(":process"));
        String type = String.valueOf(event.get(":type"));
        if (name.equals(":nemesis")) {
            return;
        } else if (!name.matches("\\d{1,9}") || !type.matches(":(invoke|ok|fail|info)")) {
            throw new IllegalArgumentException(Text.format("txn-history.wrong-event"));
        }
        int process = Integer.parseInt(name);
        OpenCall call = openCalls.remove(process);
        if (type.equals(":invoke") != (call == null)) {
            throw new IllegalArgumentException(
                    Text.format(call == null ? "history.return-without-call" : "history.overlapping-calls", process));
        } else if (call == null) {
            Transaction transaction = transactionOf(event);
            openCalls.put(process, new OpenCall(history.recordCall(process, transaction, line), transaction));
        } else if (type.equals(":fail")) {
            history.recordReturn(call.number, new TxnResult.Aborted(""), line);
        } else if (type.equals(":ok")) {
            if (!transactionOf(event).equals(call.transaction)) {
                throw new IllegalArgumentException(Text.format("history.return-from-other-call", process));
            }
            history.recordReturn(call.number, resultOf(event), line);
        }
    }

    private static Transaction transactionOf(Map<?, ?> event) {
        Transaction transaction = Transaction.EMPTY;
        for (Object each : list(event.get(":value"))) {
            List<?> operation = list(each);
            require(operation.size() == 3 && List.of(":r", ":append").contains(String.valueOf(operation.get(0))));
            String key = String.valueOf(operation.get(1));
            transaction = operation.get(0).equals(":r")
                    ? transaction.get(key)
                    : transaction.append(key, element(operation.get(2)));
        }
        return transaction;
    }

    private static TxnResult resultOf(Map<?, ?> event) {
        return new TxnResult.Committed(list(event.get(":value")).stream()
                .map(ListAppendFile::list)
                .filter(operation -> operation.get(0).equals(":r"))
                .map(read -> valueOf(read.get(2)))
                .toList());
    }

    private static Optional<ByteString> valueOf(Object elements) {
        String value = elements.equals("nil")
                ? ""
                : list(elements).stream().map(ListAppendFile::element).collect(Collectors.joining());
        return value.isEmpty() ? Optional.empty() : Optional.of(ByteString.copyFromUtf8(value));
    }

    /** Delimited on both sides, so that 12 neither starts with 1 nor ends with 2. */
    private static String element(Object element) {
        return "(" + element + ")";
    }

    private static List<?> list(Object value) {
        require(value instanceof List);
        return (List<?>) value;
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException(Text.format("txn-history.wrong-operations"));
        }
    }
}
