// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.history.ValueExcerpt;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import io.multiraft.txn.Transaction;
import io.multiraft.txn.TxnResult;
import io.multiraft.txn.rpc.TxnOperation;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Describes transactions and their results in one line. Long values and lists are abbreviated. */
public final class TxnText {
    private static final int MAX_CHARACTERS = 24;
    private static final int MAX_ITEMS = 8;

    private TxnText() {}

    /** For example {@code get a, append b "1;"}. */
    public static Text of(Transaction transaction) {
        return of(transaction.operations());
    }

    /** Like {@link #of(Transaction)}. */
    public static Text of(List<TxnOperation> operations) {
        return operations.isEmpty()
                ? Text.of("txn-history.no-operations")
                : list(Lists.transform(operations, TxnText::operation), MAX_ITEMS);
    }

    /** For example {@code committed, read "1;", missing}. */
    public static Text of(TxnResult result) {
        return switch (result) {
            case TxnResult.Committed committed ->
                committed.values().isEmpty()
                        ? Text.of("txn-history.committed")
                        : Text.of(
                                "txn-history.committed-with",
                                list(Lists.transform(committed.values(), TxnText::value), MAX_ITEMS));
            case TxnResult.ConditionFailed failed -> Text.of("txn-history.condition-failed", failed.position());
            case TxnResult.TooLarge tooLarge -> Text.of("result.too-large", tooLarge.limitBytes());
            case TxnResult.TooManyOperations tooMany -> Text.of("txn-history.too-many", tooMany.limit());
            case TxnResult.Unsupported unsupported -> Text.of("result.refused", unsupported.reason());
            case TxnResult.Aborted _ -> Text.of("txn-history.aborted");
            case null, default -> Text.of("txn-history.unknown");
        };
    }

    static Text operation(TxnOperation operation) {
        Text start = Text.concat(operation.getKind().name().toLowerCase(Locale.ROOT), " ", key(operation.getKey()));
        return switch (operation.getKind()) {
            case PUT, APPEND -> Text.concat(start, " ", value(Optional.of(operation.getValue())));
            case EXPECT -> Text.concat(start, " ", value(Footprint.expectedBy(operation)));
            default -> start;
        };
    }

    /** Bytes as a single word: in quotes only if they need them. */
    public static Text key(ByteString key) {
        return key.size() <= MAX_CHARACTERS && key.toStringUtf8().matches("[\\p{L}\\w:./-]+")
                ? Text.verbatim(key.toStringUtf8())
                : value(Optional.of(key));
    }

    /** A value in quotes, or an {@linkplain ValueExcerpt excerpt} of it. */
    public static Text value(Optional<ByteString> value) {
        if (value.isEmpty()) {
            return Text.of("txn-history.missing");
        }
        if (value.get().size() >= 10 << 10) { // only tests of limits have such values
            int rest = value.get().size() % 1024;
            return Text.verbatim("<" + value.get().size() / 1024 + " KiB" + (rest == 0 ? ">" : " + " + rest + ">"));
        }
        String text = value.get().toStringUtf8();
        if (!value.get().isValidUtf8() || text.codePoints().anyMatch(Character::isISOControl)) {
            return value.get().size() <= 4
                    ? Text.verbatim("0x" + HexFormat.of().formatHex(value.get().toByteArray()))
                    : Text.of("sim.bytes", value.get().size());
        }
        return Text.verbatim('"' + ValueExcerpt.of(text, MAX_CHARACTERS) + '"');
    }

    static Text list(List<Text> items, int limit) {
        return Text.list(items.size() <= limit ? items : List.of(Text.list(items.subList(0, limit)), "…"));
    }

    /** The name that identifies a transaction of a history in all languages; {@code number} is counted from 1. */
    public static String name(long number) {
        return "T" + number;
    }

    /** The {@linkplain #name names} among the arguments of {@code finding}. */
    public static Set<String> transactionsIn(Finding finding) {
        Set<String> names = new HashSet<>();
        for (Object value : finding.valuesOf(Argument.Type.TEXT).toList()) {
            if (value instanceof String name && name.matches("T\\d+")) {
                names.add(name);
            }
        }
        return names;
    }
}
