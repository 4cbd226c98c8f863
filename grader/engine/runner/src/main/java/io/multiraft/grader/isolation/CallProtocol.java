// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import java.util.List;

/** The messages between two {@linkplain Endpoint endpoints}. The first number of a message tells its kind. */
final class CallProtocol {
    /** A method has returned; the result follows. */
    static final int RETURN = 0;

    /** A method has thrown; a description of the exception follows. */
    static final int THROW = 1;

    /** A method has rethrown the exception that it last received from the other side. */
    static final int RETHROW = 2;

    /** A method has changed a list that it was given, which no code of a submission may do. */
    static final int MODIFIED = 3;

    /** Only to a repeated server: the {@code OrderSeed} that applies from now on follows. */
    static final int ORDER = 4;

    /**
     * A call. Its kind is {@code CALL} plus the number of the method; the number of the target object and the arguments
     * follow.
     */
    static final int CALL = 5;

    private CallProtocol() {}

    static Violation modificationViolation(int method) {
        return new Violation(
                Property.DETERMINISM,
                Text.of(
                        "run.modified-arguments",
                        BoundaryTypes.METHODS.get(method).method().getName()));
    }

    static void writeCall(MessageWriter out, Endpoint side, int target, int method, Object[] arguments) {
        out.writeNumber(CALL + method);
        out.writeNumber(target);
        List<DeclaredType> types = BoundaryTypes.METHODS.get(method).parameters();
        for (int i = 0; i < arguments.length; i++) {
            Values.write(out, side, arguments[i], types.get(i).raw());
        }
    }

    static void writeReturn(MessageWriter out, Endpoint side, int method, Object result) {
        out.writeNumber(RETURN);
        Values.write(
                out, side, result, BoundaryTypes.METHODS.get(method).result().raw());
    }

    /**
     * Writes that a method has thrown.
     *
     * @param received the last exception that the other side has thrown; null if there is none
     * @param withFrames whether to write the stack trace; the {@link OutputDigest} does not cover stack traces, so the
     *     server of a {@link RepeatedIncarnation} must not get one
     */
    @SuppressWarnings("ReferenceEquality")
    static void writeThrow(MessageWriter out, Throwable thrown, Throwable received, boolean withFrames) {
        if (thrown == received) {
            out.writeNumber(RETHROW);
        } else {
            out.writeNumber(THROW);
            Exceptions.write(out, thrown, withFrames);
        }
    }
}
