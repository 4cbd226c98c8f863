// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import io.multiraft.grader.text.Text;
import io.multiraft.storage.Keys;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.rpc.TxnOperation;
import io.multiraft.txn.rpc.TxnOperation.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Reads a transaction from the arguments of {@code ./lab kv txn}, or from a line of a run. */
public final class TxnWords {
    private static final List<Syntax> OPERATIONS = List.of(
            new Syntax("get", Kind.GET, false),
            new Syntax("put", Kind.PUT, true),
            new Syntax("append", Kind.APPEND, true),
            new Syntax("delete", Kind.DELETE, false),
            new Syntax("expect", Kind.EXPECT, true),
            new Syntax("expect-missing", Kind.EXPECT, false));

    private record Syntax(String name, Kind kind, boolean hasValue) {
        String usage() {
            return name + (hasValue ? " KEY VALUE" : " KEY");
        }
    }

    private TxnWords() {}

    /** Reads words such as {@code get a put b 1}; throws an IllegalArgumentException if they are wrong. */
    public static Transaction parse(List<String> words) {
        Deque<String> remaining = new ArrayDeque<>(words);
        List<TxnOperation> operations = new ArrayList<>();
        while (!remaining.isEmpty()) {
            int number = operations.size() + 1;
            Syntax syntax = syntaxOf(remaining.remove(), number);
            if (remaining.size() < (syntax.hasValue() ? 2 : 1)) {
                throw new IllegalArgumentException(Text.format("txn-history.incomplete", number, syntax.usage()));
            }
            TxnOperation.Builder operation =
                    TxnOperation.newBuilder().setKind(syntax.kind()).setKey(Keys.ofText(remaining.remove()));
            if (syntax.hasValue()) {
                operation.setValue(Keys.ofText(remaining.remove()));
            }
            operations.add(operation.build());
        }
        return new Transaction(operations);
    }

    private static Syntax syntaxOf(String name, int number) {
        for (Syntax syntax : OPERATIONS) {
            if (syntax.name().equalsIgnoreCase(name)) {
                return syntax;
            }
        }
        List<String> usages = OPERATIONS.stream().map(Syntax::usage).toList();
        throw new IllegalArgumentException(
                Text.format("txn-history.unknown-operation", number, name, Text.list(usages)));
    }
}
