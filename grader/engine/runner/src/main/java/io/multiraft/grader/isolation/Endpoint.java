// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.text.Text;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/**
 * One side of the boundary between the grader and a submission, for one incarnation of a server: from its boot to its
 * crash. The two sides pass objects to each other. The objects of each side are numbered in the order in which they are
 * passed. Both sides count them, so the number of a new object need not be sent.
 */
abstract class Endpoint {
    /** The objects that this side has passed. Their numbers follow those of the factories. */
    private final List<Object> passed = new ArrayList<>();

    private final Object[] factories;
    private int nextRemoteNumber;

    /**
     * Creates a side that has not passed any objects yet. The factories of the submission are known from the beginning.
     *
     * @param factories the factories in the order of {@link BoundaryTypes#FACTORIES}; empty for the side of the grader
     */
    Endpoint(Object[] factories) {
        this.factories = factories;
        this.nextRemoteNumber = BoundaryTypes.FACTORIES.size() - factories.length;
    }

    /**
     * Calls a method of an object of the other side. {@code target} is the number of the object, and {@code method} is
     * a position in {@link BoundaryTypes#METHODS}.
     */
    abstract Object call(int target, int method, Object[] arguments) throws Throwable;

    /** The number of {@code object} if the other side has passed it to this one; -1 if it belongs to this side. */
    @SuppressWarnings("ReferenceEquality")
    final int numberAtOtherSide(Object object) {
        RemoteObject remote = RemoteObject.of(object);
        return remote != null && remote.endpoint() == this ? remote.number() : -1;
    }

    /** Remembers an object of this side that is passed to the other side now. */
    final void addPassed(Object object) {
        passed.add(object);
    }

    /** Returns a proxy for the next object that the other side passes. */
    final Object receive(Class<?> type) {
        return RemoteObject.newProxy(type, new RemoteObject(this, nextRemoteNumber++));
    }

    /** The object of this side with this number. */
    final Object own(int number) {
        if (number < 0 || number >= factories.length + passed.size()) {
            throw new InvalidRecordException(Text.of("run.no-such-object", number));
        }
        return number < factories.length ? factories[number] : passed.get(number - factories.length);
    }

    /** Executes a method of an object of this side. */
    final Object execute(int target, int number, Object[] arguments) throws Throwable {
        BoundaryMethod called = BoundaryTypes.METHODS.get(number);
        Method method = called.method();
        boolean isGrader = factories.length == 0;
        if (isGrader && method.getDeclaringClass() == Object.class) {
            return Text.english("run.grader-object"); // the real toString would reveal which test or oracle is calling
        }
        Object receiver = own(target);
        if (!method.getDeclaringClass().isInstance(receiver)) {
            throw new InvalidRecordException(Text.of("run.no-such-method", target, method.getName()));
        }
        try {
            return called.call(receiver, arguments);
        } catch (ClassCastException e) {
            // Java's own message would name the class of the grader that was called
            throw isGrader ? new ClassCastException(Text.english("run.argument-type")) : e;
        }
    }
}
