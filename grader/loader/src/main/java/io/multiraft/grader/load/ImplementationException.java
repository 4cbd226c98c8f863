// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

/** An implementation cannot be found, compiled or loaded. The message is printed to the user. */
public final class ImplementationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Kinds of problems. */
    public enum Kind {
        /** The code does not compile or cannot be loaded. */
        CODE,
        /** The implementation does not exist. */
        NOT_FOUND
    }

    private final Kind kind;

    /** Creates an exception; users must be able to understand {@code message}. */
    public ImplementationException(Kind kind, String message) {
        super(message.replaceAll("[\\p{C}&&[^\n\t]]", "?")); // names of files can contain control characters
        this.kind = kind;
    }

    /** The kind of problem. */
    public Kind kind() {
        return kind;
    }
}
