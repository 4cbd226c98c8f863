// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node;

/**
 * Thrown by a method that the student has not implemented yet. If a test reaches such a method, the grader reports the
 * test as "not started" instead of "failed". Students may also throw this exception in classes of their own.
 */
public final class TodoException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String step;

    /**
     * Reports a missing implementation.
     *
     * @param step the step that the method belongs to, for example {@code 1A}
     * @param instruction what to implement, as an imperative sentence
     */
    public TodoException(String step, String instruction) {
        super(step + ": " + instruction);
        this.step = step;
    }

    /** The step that the missing method belongs to. */
    public String step() {
        return step;
    }
}
