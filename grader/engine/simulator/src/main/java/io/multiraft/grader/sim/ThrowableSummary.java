// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Type, message and stack trace of an exception or error that code under test has thrown. The exception's class may
 * itself be code under test, so its methods may throw. Therefore these methods are called only here, and the exception
 * is not kept.
 *
 * @param description type and message
 * @param frames stack trace; may be empty
 * @param causes the chain of causes, beginning with the direct one; at most four, and each without causes of its own
 */
public record ThrowableSummary(Text description, List<StackTraceElement> frames, List<ThrowableSummary> causes) {
    private static final int MAX_MESSAGE_LENGTH = 300;
    private static final int MAX_CAUSES = 4;

    /** If a class could not be initialised, the JVM repeats the original error in this format at each later use. */
    private static final Pattern REPEATED_INITIALISER_ERROR =
            Pattern.compile("Exception (.*) \\[in thread \".*\"]", Pattern.DOTALL);

    /** Summarises {@code thrown}. If a class could not be initialised, summarises the cause. */
    public static ThrowableSummary of(Throwable thrown) {
        if (thrown instanceof ExceptionInInitializerError && thrown.getCause() != null) {
            return of(thrown.getCause()).fromStaticInitialiser();
        } else if (thrown instanceof NoClassDefFoundError
                && thrown.getCause() instanceof ExceptionInInitializerError first) {
            Matcher reason = REPEATED_INITIALISER_ERROR.matcher(String.valueOf(first.getMessage()));
            return new ThrowableSummary(
                            reason.matches() ? Text.verbatim(reason.group(1)) : messageOf(first),
                            framesOf(first),
                            List.of())
                    .fromStaticInitialiser();
        }
        List<ThrowableSummary> causes = new ArrayList<>();
        for (Throwable cause = causeOf(thrown); cause != null && causes.size() < MAX_CAUSES; cause = causeOf(cause)) {
            causes.add(new ThrowableSummary(textOf(cause), framesOf(cause), List.of()));
        }
        return new ThrowableSummary(textOf(thrown), framesOf(thrown), List.copyOf(causes));
    }

    private static Text textOf(Throwable thrown) {
        Text message = CallbackFailure.factsOf(thrown).orElseGet(() -> messageOf(thrown));
        String type = thrown.getClass().getName();
        return message.isEmpty() ? Text.of("sim.thrown", type) : Text.of("sim.thrown-with-message", type, message);
    }

    private static Throwable causeOf(Throwable thrown) {
        try {
            return thrown.getCause();
        } catch (RuntimeException | StackOverflowError e) {
            return null;
        }
    }

    private ThrowableSummary fromStaticInitialiser() {
        return new ThrowableSummary(Text.of("sim.in-static-initialiser", description), frames, causes);
    }

    private static Text messageOf(Throwable thrown) {
        try {
            String message = thrown.getMessage();
            return message == null || message.isEmpty()
                    ? Text.EMPTY
                    : Text.verbatim(message.substring(0, Math.min(MAX_MESSAGE_LENGTH, message.length())));
        } catch (RuntimeException | StackOverflowError e) {
            return Text.of("sim.get-message-threw", e.getClass().getName());
        }
    }

    private static List<StackTraceElement> framesOf(Throwable thrown) {
        try {
            return List.of(thrown.getStackTrace());
        } catch (RuntimeException | StackOverflowError e) {
            return List.of();
        }
    }
}
