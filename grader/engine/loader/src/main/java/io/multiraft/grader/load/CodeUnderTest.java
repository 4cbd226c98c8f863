// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.probe.GivenClasses;
import io.multiraft.grader.sim.ThrowableSummary;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Distinguishes code under test from the rest of the program in stack traces and among objects. */
public final class CodeUnderTest {
    private static final Pattern CLASSES = Pattern.compile("io\\.multiraft\\.(lab\\d|solutions)\\..*");

    /** Makes the calls of an isolated submission, so its frame stands for the frames of that submission. */
    private static final String ISOLATED_CALLER = "io.multiraft.grader.isolation.Endpoint";

    private static final int MAX_CALLERS = 3;

    private CodeUnderTest() {}

    /**
     * Whether a page may show the fields of {@code type}. This holds for a student's classes. It holds for those of the
     * reference only if they were compiled from sources, and no layer is a student's.
     */
    public static boolean showsFields(Class<?> type) {
        return type.getClassLoader() instanceof LayerClassLoader loader && loader.showsFields();
    }

    /** Whether {@code type} belongs to the code that students are given. */
    public static boolean isGiven(Class<?> type) {
        return GivenClasses.includes(type.getName());
    }

    /** The innermost frame that belongs to code under test. */
    public static Optional<StackTraceElement> innermostFrame(List<StackTraceElement> frames) {
        return frames.stream()
                .filter(frame -> CLASSES.matcher(frame.getClassName()).matches())
                .findFirst();
    }

    /**
     * Whether an exception comes from code under test, or from anything that this code has called. The
     * grader's own exceptions have a stack trace, whereas code under test can create them without one.
     */
    public static boolean hasThrown(List<StackTraceElement> frames) {
        return frames.isEmpty()
                || frames.stream()
                        .map(StackTraceElement::getClassName)
                        .anyMatch(name -> CLASSES.matcher(name).matches() || name.equals(ISOLATED_CALLER));
    }

    /** What was thrown, its place in the code under test, and the same for each cause. */
    public static Text description(ThrowableSummary thrown) {
        Text text = Text.of("load.exception", thrown.description(), place(thrown.frames()));
        for (var cause : thrown.causes()) {
            text = Text.of("load.caused-by", text, cause.description(), place(cause.frames()));
        }
        return text;
    }

    /**
     * Describes the innermost frame of the code under test and its callers, in the form {@code " at …"}. If there is no
     * such frame, describes the innermost frame outside of the Java library. Empty if there is neither.
     */
    public static Text place(List<StackTraceElement> frames) {
        return innermostFrame(frames)
                .or(() -> frames.stream()
                        .filter(frame -> !frame.getClassName().startsWith("java."))
                        .findFirst())
                .map(frame -> place(withoutLoader(frame), callers(frame, frames)))
                .orElse(Text.EMPTY);
    }

    private static Text place(String frame, List<String> callers) {
        return callers.isEmpty()
                ? Text.of("load.at", frame)
                : Text.of("load.at-called-from", frame, Text.list(callers));
    }

    /** The closest callers of {@code innermost} that belong to code under test. */
    private static List<String> callers(StackTraceElement innermost, List<StackTraceElement> frames) {
        return frames.stream()
                .filter(frame -> CLASSES.matcher(frame.getClassName()).matches())
                .filter(frame -> frame.getLineNumber() > 0) // generated methods have no line numbers
                .map(CodeUnderTest::fileAndLine)
                .distinct()
                .filter(place -> !place.equals(fileAndLine(innermost)))
                .limit(MAX_CALLERS)
                .toList();
    }

    private static String fileAndLine(StackTraceElement frame) {
        return frame.getFileName() + ":" + frame.getLineNumber();
    }

    /** The usual text of a frame, without the names of the class loader and module. */
    private static String withoutLoader(StackTraceElement frame) {
        String text = frame.toString();
        return text.substring(text.lastIndexOf('/') + 1);
    }
}
