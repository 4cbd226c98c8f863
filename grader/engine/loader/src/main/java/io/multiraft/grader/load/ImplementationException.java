// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.text.Text;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An implementation cannot be found, compiled or loaded. The message is printed to the user. */
public final class ImplementationException extends RuntimeException {
    /** Names of files can contain control characters. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{C}&&[^\n\t]]");

    private static final Pattern PLACE = Pattern.compile("[^\\s/\\\\]{1,100}\\.java(:\\d+)?");

    /** Kinds of problems. */
    public enum Kind {
        /** The code does not compile or cannot be loaded. */
        CODE,
        /** The implementation does not exist. */
        NOT_FOUND
    }

    private final Kind kind;

    private final transient Text text;

    /** Creates an exception of the kind {@link Kind#CODE}. */
    ImplementationException(Text text) {
        this(Kind.CODE, text);
    }

    /** Creates an exception; users must be able to understand {@code text}. */
    public ImplementationException(Kind kind, Text text) {
        super(CONTROL.matcher(text.toString()).replaceAll("?"));
        this.kind = kind;
        this.text = text.withStrings(string -> CONTROL.matcher(string).replaceAll("?"));
    }

    /** Creates an exception from the words of one that another process has thrown. */
    public ImplementationException(Kind kind, String message) {
        this(kind, Text.verbatim(message));
    }

    /** Says that no class implements {@code factory}. Such code is unfinished, not wrong. */
    public static ImplementationException missing(Class<?> factory) {
        String lab = Layer.providing(factory).lab();
        return new ImplementationException(
                Text.of("skeleton.no-factory", Layer.stepOf(factory), factory.getSimpleName(), "io.multiraft." + lab));
    }

    /** Whether this exception is about a {@link #missing} factory. Its text then is a task, which begins with a step. */
    public boolean isMissingFactory() {
        return text.has(ExceptionTrait.MISSING_FACTORY);
    }

    /** The message as a value. Like the message, it has no control characters. */
    public Text text() {
        return text;
    }

    /** {@code summary} with the first source file that the message names, and its line. */
    public Text withPlace(Text summary) {
        Matcher place = PLACE.matcher(getMessage());
        return place.find() ? Text.of("load.problem-at", summary, place.group()) : summary;
    }

    /** The kind of problem. */
    public Kind kind() {
        return kind;
    }
}
