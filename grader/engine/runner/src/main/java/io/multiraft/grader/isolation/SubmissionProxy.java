// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.load.Implementations;
import java.lang.reflect.InvocationHandler;

/**
 * Stands for a submission in a test. It has factories that look like those of the submission, and decides to which
 * incarnation of a server each new object belongs.
 */
abstract class SubmissionProxy {
    /** The endpoint of the incarnation whose objects are executing a method; null if none are. */
    private Endpoint current;

    /** Begins an incarnation and returns the grader's endpoint. */
    abstract Endpoint beginIncarnation();

    /** Loads a factory of the submission; called once for each factory. */
    abstract void load(Class<?> type);

    /** The factories of the submission, for a test. */
    public final Implementations implementations() {
        return new Implementations(type -> {
            load(type);
            return RemoteObject.newProxy(type, remoteFactory(BoundaryTypes.FACTORIES.indexOf(type)));
        });
    }

    /** Makes {@code endpoint} the current one. Returns the previous one, which must be passed to {@link #leave}. */
    final Endpoint enter(Endpoint endpoint) {
        Endpoint previous = current;
        current = endpoint;
        return previous;
    }

    final void leave(Endpoint previous) {
        current = previous;
    }

    /**
     * The endpoint for a call of a factory. If an argument is an object of the submission, the new object belongs to
     * the incarnation of that argument. Otherwise, it belongs to the incarnation that is executing a method. If none
     * is, a new incarnation begins.
     */
    private Endpoint endpointFor(Object[] arguments) {
        for (Object argument : arguments) {
            RemoteObject remote = RemoteObject.of(argument);
            if (remote != null) {
                return remote.endpoint();
            }
        }
        return current != null ? current : beginIncarnation();
    }

    /** Passes calls on to the factory with this number. */
    private InvocationHandler remoteFactory(int number) {
        return (proxy, method, arguments) -> {
            Object[] passed = arguments == null ? new Object[0] : arguments;
            return method.getDeclaringClass() == Object.class
                    ? RemoteObject.invokeObjectMethod(proxy, method, passed)
                    : endpointFor(passed).call(number, BoundaryTypes.numberOf(method), passed);
        };
    }
}
