// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.multiraft.grader.code.EventCode;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.text.Text;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Describes what a call has returned. This happens after the run, so it shows only the parts of a value that cannot have
 * changed since. It runs no code under test.
 */
final class ReturnedValues {
    private static final int MAX_DEPTH = 3;
    private static final int MAX_ELEMENTS = 16;
    private static final int MAX_ESCAPED_BYTES = 32;
    private static final List<Class<?>> IMMUTABLE_LISTS =
            List.of(List.of().getClass(), List.of(1).getClass());

    private ReturnedValues() {}

    /** Of several equal calls, the note is about the one for {@code bucket}, or else about the first one. */
    static Optional<EventCode.Note> noteOf(MethodCall call, int bucket) {
        return call.resultFor(bucket)
                .flatMap(result -> describe(result.value(), 0).map(whole -> {
                    String value = Ascii.truncate(whole, Variables.MAX_LENGTH, Variables.MORE);
                    Text words = Text.of("code.returns-once", value);
                    if (call.times() == 1 || result.value() instanceof Boolean) {
                        words = Text.of("code.returns", value);
                    } else if (bucket != MethodCall.NO_BUCKET
                            && call.isAbout(bucket)
                            && call.bucketCount() == call.times()) {
                        words = Text.of("code.returns-for-bucket", bucket, value);
                    }
                    return new EventCode.Note(
                            result.line(), EventCode.Kind.RESULT, words.shown(), null, /* aside= */ false);
                }));
    }

    private static Optional<String> describe(Object value, int depth) {
        if (depth > MAX_DEPTH || isMutable(value)) {
            return Optional.empty();
        } else if (value instanceof Optional<?> optional && optional.isPresent()) {
            return describe(optional.get(), depth + 1);
        } else if (value instanceof ByteString bytes && bytes.size() <= MAX_ESCAPED_BYTES) {
            return Optional.of(FieldText.escaped(bytes));
        }
        return LibraryValues.text(value).or(() -> describeParts(value, depth));
    }

    private static boolean isMutable(Object value) {
        return value instanceof byte[]
                || value instanceof StringBuilder
                || value instanceof BitSet
                || (value != null && value.getClass().getPackageName().equals(AtomicLong.class.getPackageName()));
    }

    private static Optional<String> describeParts(Object value, int depth) {
        Class<?> type = value.getClass();
        if (IMMUTABLE_LISTS.contains(type)) {
            List<?> list = (List<?>) value;
            StringJoiner elements = new StringJoiner(", ", "[", list.size() > MAX_ELEMENTS ? ", …]" : "]");
            list.stream()
                    .limit(MAX_ELEMENTS)
                    .forEach(each -> elements.add(describe(each, depth + 1).orElse(Variables.MORE)));
            return Optional.of(elements.toString());
        } else if (type.isRecord() && (CodeUnderTest.showsFields(type) || CodeUnderTest.isGiven(type))) {
            StringJoiner fields = new StringJoiner(", ", type.getSimpleName() + "{", "}");
            Variables.forEachDeclaredField(
                    value,
                    type,
                    (field, part) -> fields.add(
                            field.getName() + "=" + describe(part, depth + 1).orElse(Variables.MORE)));
            return Optional.of(fields.toString());
        }
        return Optional.empty();
    }
}
