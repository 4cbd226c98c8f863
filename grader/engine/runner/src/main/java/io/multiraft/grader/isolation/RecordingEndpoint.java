// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import java.util.ArrayList;
import java.util.List;

/** An endpoint whose other side is in this process, too. The messages of the submission are recorded. */
final class RecordingEndpoint extends Endpoint {
    private final RecordedSubmission recording;
    private final boolean isSubmission;
    private RecordingEndpoint other;

    /** The exception that the other side has thrown last. */
    private Throwable received;

    private RecordingEndpoint(RecordedSubmission recording, boolean isSubmission, Object[] factories) {
        super(factories);
        this.recording = recording;
        this.isSubmission = isSubmission;
    }

    /** Creates both sides, and returns the grader's side. */
    static RecordingEndpoint create(RecordedSubmission recording, Object[] factories) {
        RecordingEndpoint grader = new RecordingEndpoint(recording, false, new Object[0]);
        grader.other = new RecordingEndpoint(recording, true, factories);
        grader.other.other = grader;
        return grader;
    }

    @Override
    Object call(int target, int method, Object[] arguments) throws Throwable {
        return isSubmission ? callGrader(target, method, arguments) : callSubmission(target, method, arguments);
    }

    private Object[] passArguments(int method, Object[] arguments, boolean isWritten) {
        List<DeclaredType> types = BoundaryTypes.METHODS.get(method).parameters();
        Object[] passed = new Object[arguments.length];
        for (int i = 0; i < arguments.length; i++) {
            passed[i] = Values.passDirectly(arguments[i], types.get(i).raw(), this, other, isWritten);
        }
        return passed;
    }

    private Object callSubmission(int target, int method, Object[] arguments) throws Throwable {
        Object[] passed = passArguments(method, arguments, false);
        Object result = executeOther(target, method, passed);
        if (isModified(arguments, passed)) {
            recording.out().writeNumber(CallProtocol.MODIFIED);
            recording.endMessage();
            throw CallProtocol.modificationViolation(method);
        }
        CallProtocol.writeReturn(recording.out(), other, method, result);
        recording.endMessage();
        return Values.passDirectly(
                result, BoundaryTypes.METHODS.get(method).result().raw(), other, this, true);
    }

    private static boolean isModified(Object[] arguments, Object[] passed) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof ArrayList<?> list && !list.equals(passed[i])) {
                return true;
            }
        }
        return false;
    }

    private Object executeOther(int target, int method, Object[] passed) throws Throwable {
        Endpoint previous = recording.enter(this);
        try {
            return other.execute(target, method, passed);
        } catch (Throwable e) {
            CallProtocol.writeThrow(recording.out(), e, other.received, true);
            recording.endMessage();
            received = e;
            throw e;
        } finally {
            recording.leave(previous);
        }
    }

    private Object callGrader(int target, int method, Object[] arguments) throws Throwable {
        recording.requireSameThread();
        CallProtocol.writeCall(recording.out(), this, target, method, arguments);
        recording.endMessage();
        Object[] passed = passArguments(method, arguments, true);
        try {
            Object result = other.execute(target, method, passed);
            return Values.passDirectly(
                    result, BoundaryTypes.METHODS.get(method).result().raw(), other, this, false);
        } catch (Throwable e) {
            received = e;
            throw e;
        }
    }
}
