// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

/** The methods that probes call. They pass everything on to the recorder of the thread. */
public final class Probes {
    /** Outside of {@link CallRecorder#during}, a thread has a recorder that is never started. */
    static final ThreadLocal<CallRecorder> RECORDER =
            ThreadLocal.withInitial(() -> new CallRecorder(new ProbeTable(), /* stopsLoops= */ false));

    private Probes() {}

    /** A method begins. */
    public static void enter(int method) {
        RECORDER.get().enter(method);
    }

    /** A block of a method begins. */
    public static void block(int method, int block) {
        RECORDER.get().block(method, block);
    }

    /** A loop is about to be repeated. */
    public static void repeat() {
        RECORDER.get().repeat();
    }

    /** A method returns. */
    public static void exit(int method) {
        RECORDER.get().exit(method, /* hasThrown= */ false);
    }

    /** An exception ends a method. */
    public static void exitByException(int method) {
        RECORDER.get().exit(method, /* hasThrown= */ true);
    }

    /** A field is about to be assigned. */
    public static void assign(Object target, String field, Object value) {
        RECORDER.get().change(target, field, value);
    }

    /** An array or a collection may be about to change. */
    public static void modify(Object target, Object firstArgument) {
        RECORDER.get().change(target, null, firstArgument);
    }

    /** A collection has returned a view of itself, or an iterator. */
    public static void view(Object collection, Object view) {
        RECORDER.get().view(collection, view);
    }

    /** A method is about to return this value. */
    public static void result(Object value) {
        RECORDER.get().result(value);
    }

    /** The method that has just begun has this argument or receiver. */
    public static void argument(Object value) {
        RECORDER.get().argument(value);
    }

    /** A method of one of the {@link GivenCollections} is about to be called. */
    public static void use(Object value) {
        RECORDER.get().use(value);
    }
}
