// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.config.WrongNumberOfBucketsException;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.text.Text;
import io.multiraft.node.TodoException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Passes exceptions to another process: their type, message, causes, and the stack frames that belong to the
 * submission. Types that the other process may not know, such as those of the submission, are replaced by their nearest
 * superclass in {@code java.lang} or {@code java.util}.
 */
final class Exceptions {
    private static final int MAX_FRAMES = 50;
    private static final int MAX_CAUSES = 4;
    private static final int MAX_TEXT_LENGTH = 2_000;

    private Exceptions() {}

    static void write(MessageWriter out, Throwable thrown, boolean withFrames) {
        write(out, thrown, withFrames, 0);
    }

    private static void write(MessageWriter out, Throwable thrown, boolean withFrames, int depth) {
        out.writeText(knownType(thrown.getClass()).getName());
        out.writeText(shortened(messageOf(thrown)));
        List<StackTraceElement> frames = Arrays.stream(thrown.getStackTrace())
                .filter(frame -> CodeUnderTest.innermostFrame(List.of(frame)).isPresent())
                .limit(withFrames ? MAX_FRAMES : 0)
                .toList();
        out.writeNumber(frames.size());
        for (StackTraceElement frame : frames) {
            out.writeText(shortened(frame.getClassName()));
            out.writeText(shortened(frame.getMethodName()));
            out.writeText(shortened(String.valueOf(frame.getFileName())));
            out.writeSigned(frame.getLineNumber());
        }
        Throwable cause = depth == MAX_CAUSES ? null : thrown.getCause();
        out.writeNumber(cause == null ? 0 : 1);
        if (cause != null) {
            write(out, cause, withFrames, depth + 1);
        }
    }

    private static String messageOf(Throwable thrown) {
        String message = thrown.getMessage();
        Class<?> type = thrown.getClass();
        return knownType(type) == type
                ? String.valueOf(message)
                : type.getName() + (message == null ? "" : ": " + message);
    }

    private static String shortened(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH);
    }

    private static Class<?> knownType(Class<?> type) {
        Class<?> known = type;
        while (!isKnown(known)) {
            known = known.getSuperclass();
        }
        return known;
    }

    private static boolean isKnown(Class<?> type) {
        return type == TodoException.class
                || type == WrongNumberOfBucketsException.class
                || (type.getPackageName().matches("java\\.(lang|util)") && hasTextConstructor(type));
    }

    private static boolean hasTextConstructor(Class<?> type) {
        return Stream.of(type.getConstructors())
                .anyMatch(
                        constructor -> List.of(constructor.getParameterTypes()).equals(List.of(String.class)));
    }

    static Throwable read(MessageReader in) {
        return read(in, 0);
    }

    private static Throwable read(MessageReader in, int depth) {
        Throwable thrown = create(in.readText(), in.readText());
        StackTraceElement[] frames = new StackTraceElement[in.readNumber(MAX_FRAMES)];
        for (int i = 0; i < frames.length; i++) {
            frames[i] = new StackTraceElement(in.readText(), in.readText(), in.readText(), (int) in.readSigned());
        }
        thrown.setStackTrace(frames);
        if (in.readNumber(depth == MAX_CAUSES ? 0 : 1) == 1) {
            Throwable cause = read(in, depth + 1);
            if (thrown.getCause() == null) {
                try {
                    thrown.initCause(cause);
                } catch (IllegalStateException e) {
                    thrown.addSuppressed(cause); // the type fixes its cause when it is created
                }
            }
        }
        return thrown;
    }

    /** Creates a {@link WrongNumberOfBucketsException} from the first two numbers in its message. */
    private static Throwable wrongNumberOfBuckets(String message) {
        long[] numbers = Pattern.compile("-?\\d{1,18}")
                .matcher(message)
                .results()
                .mapToLong(number -> Long.parseLong(number.group()))
                .toArray();
        if (numbers.length < 2) {
            throw new InvalidRecordException(Text.of("run.exception-not-created"));
        }
        return new WrongNumberOfBucketsException(numbers[0], numbers[1]);
    }

    private static Throwable create(String typeName, String message) {
        if (typeName.equals(TodoException.class.getName())) {
            String[] parts = message.split(": ", 2);
            return new TodoException(parts[0], parts[parts.length - 1]);
        } else if (typeName.equals(WrongNumberOfBucketsException.class.getName())) {
            return wrongNumberOfBuckets(message);
        }
        try {
            Class<?> type = Class.forName(typeName, false, null);
            if (Throwable.class.isAssignableFrom(type) && isKnown(type)) {
                return (Throwable)
                        type.getConstructor(String.class).newInstance(message.equals("null") ? null : message);
            }
        } catch (ReflectiveOperationException e) {
            throw new InvalidRecordException(Text.of("run.exception-not-created"));
        }
        throw new InvalidRecordException(Text.of("run.exception-not-allowed"));
    }
}
