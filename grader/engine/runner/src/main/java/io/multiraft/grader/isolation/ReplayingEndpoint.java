// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.text.Text;
import java.util.List;

/**
 * An endpoint whose other side is not in this process. It reads the messages of the other side from a record. Its own
 * messages are only given to {@link #onSent}.
 */
abstract class ReplayingEndpoint extends Endpoint {
    private final MessageReader in;
    private final MessageWriter out = new MessageWriter();

    /** The last exception that this side has thrown to the other one. */
    private Throwable thrown;

    /** The last exception that the other side has thrown to this one. */
    private Throwable received;

    /**
     * Whether this class is running, rather than the code that it calls or that has called it. If an error such as a
     * stack overflow interrupts this class, the flag stays set, and no further message is read or written. Otherwise, a
     * submission could catch the error, continue in the middle of a message, and so read its future input.
     */
    private boolean isBusy;

    ReplayingEndpoint(MessageReader in, Object[] factories) {
        super(factories);
        this.in = in;
    }

    /** This side has sent the message in {@code buffer}. */
    abstract void onSent(byte[] buffer, int length);

    /** The other side has sent the message in these bytes. */
    abstract void onReceived(byte[] buffer, int offset, int length);

    /** The other side has sent a message of the kind {@link CallProtocol#ORDER}. */
    abstract void onOrderSeed(long seed);

    private void beginWork() {
        if (isBusy) {
            throw new InvalidRecordException(Text.of("run.message-incomplete"));
        }
        isBusy = true;
    }

    private void send() {
        onSent(out.buffer(), out.size());
        out.clear();
    }

    @Override
    Object call(int target, int method, Object[] arguments) throws Throwable {
        beginWork(); // also rejects calls from code that runs while a message is written, such as getMessage
        CallProtocol.writeCall(out, this, target, method, arguments);
        send();
        return awaitResult(method);
    }

    /** Executes all calls of the other side, until the record ends with a {@link RecordEndedException}. */
    final void executeAllCalls() throws Throwable {
        beginWork();
        awaitResult(0); // no result is expected, so the method number is only a placeholder
    }

    /** Executes the calls of the other side until this side's call of {@code method} has a result. */
    private Object awaitResult(int method) throws Throwable {
        while (in.hasNext()) {
            int start = in.position();
            int kind = in.readNumber(CallProtocol.CALL + BoundaryTypes.METHODS.size() - 1);
            switch (kind) {
                case CallProtocol.RETURN -> {
                    Object result = read(BoundaryTypes.METHODS.get(method).result());
                    endCall(start);
                    return result;
                }
                case CallProtocol.RETHROW -> {
                    endCall(start);
                    throw thrown == null ? new InvalidRecordException(Text.of("run.nothing-to-rethrow")) : thrown;
                }
                case CallProtocol.MODIFIED -> {
                    endCall(start);
                    throw CallProtocol.modificationViolation(method);
                }
                case CallProtocol.THROW -> {
                    received = Exceptions.read(in);
                    endCall(start);
                    throw received;
                }
                case CallProtocol.ORDER -> onOrderSeed(in.readNumber());
                default -> executeCall(kind - CallProtocol.CALL, start);
            }
        }
        throw new RecordEndedException();
    }

    /** The message that begins at {@code start} has ended a call of this side. The caller continues next. */
    private void endCall(int start) {
        onReceived(in.buffer(), start, in.position() - start);
        isBusy = false;
    }

    /** Reads a value of the type {@code declared}. */
    private Object read(DeclaredType declared) {
        Object value;
        try {
            value = Values.read(in, this, 0);
        } catch (ClassCastException | NullPointerException | ArithmeticException | IllegalArgumentException e) {
            throw new InvalidRecordException(
                    Text.of("run.invalid-value", e.getClass().getSimpleName()));
        }
        if (!declared.allows(value)) {
            throw new InvalidRecordException(Text.of("run.value-type", declared));
        }
        return value;
    }

    private void executeCall(int method, int start) throws Throwable {
        int target = in.readNumber(Integer.MAX_VALUE);
        List<DeclaredType> types = BoundaryTypes.METHODS.get(method).parameters();
        Object[] arguments = new Object[types.size()];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = read(types.get(i));
        }
        onReceived(in.buffer(), start, in.position() - start);
        Object result;
        isBusy = false;
        try {
            result = execute(target, method, arguments);
        } catch (InvalidRecordException e) {
            isBusy = true;
            throw e;
        } catch (Throwable e) {
            beginWork();
            thrown = e;
            CallProtocol.writeThrow(out, e, received, false);
            send();
            return;
        }
        beginWork();
        CallProtocol.writeReturn(out, this, method, result);
        send();
    }
}
