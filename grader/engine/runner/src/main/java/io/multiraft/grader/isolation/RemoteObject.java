// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.text.Text;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.IdentityHashMap;

/** Stands for an object on the other side of the boundary, and passes calls on to it. */
final class RemoteObject implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};

    /**
     * The constructor of the proxy class for each type. All these classes are created at once, because Java numbers
     * them, and shows the numbers in exceptions. If they were created on demand, a submission could store information
     * in their order, which would outlast servers and tests.
     */
    private static final IdentityHashMap<Class<?>, Constructor<?>> CONSTRUCTORS = new IdentityHashMap<>();

    static {
        for (Class<?> type : BoundaryTypes.TYPES) {
            Class<?>[] interfaces = type.isInterface() && !type.isSealed() ? new Class<?>[] {type} : new Class<?>[0];
            Object proxy =
                    Proxy.newProxyInstance(RemoteObject.class.getClassLoader(), interfaces, new RemoteObject(null, 0));
            Constructor<?> constructor = proxy.getClass().getConstructors()[0];
            constructor.setAccessible(true); // saves an access check in each call
            CONSTRUCTORS.put(type, constructor);
        }
    }

    private final Endpoint endpoint;
    private final int number;

    /** The results of {@link BoundaryTypes#CONSTANT_METHODS} so far, by the number of the method. */
    private Object[] constants;

    RemoteObject(Endpoint endpoint, int number) {
        this.endpoint = endpoint;
        this.number = number;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    int number() {
        return number;
    }

    /** The remote object that {@code object} is a proxy for; null if it is no such proxy. */
    static RemoteObject of(Object object) {
        return object instanceof Proxy && Proxy.getInvocationHandler(object) instanceof RemoteObject remote
                ? remote
                : null;
    }

    /**
     * Returns a proxy that passes all calls to {@code handler}.
     *
     * @param type one of {@link BoundaryTypes#TYPES}; the proxy implements it if it is an interface that is not sealed
     */
    static Object newProxy(Class<?> type, InvocationHandler handler) {
        try {
            return CONSTRUCTORS.get(type).newInstance(handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        int methodNumber = BoundaryTypes.numberOf(method);
        if (methodNumber >= 0) {
            return methodNumber < BoundaryTypes.CONSTANT_METHODS.size()
                    ? callOnce(methodNumber)
                    : endpoint.call(number, methodNumber, arguments == null ? NO_ARGUMENTS : arguments);
        } else if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        return invokeObjectMethod(proxy, method, arguments);
    }

    private Object callOnce(int method) throws Throwable {
        if (constants == null) {
            constants = new Object[BoundaryTypes.CONSTANT_METHODS.size()];
        }
        if (constants[method] == null) {
            constants[method] = endpoint.call(number, method, NO_ARGUMENTS);
        }
        return constants[method];
    }

    /**
     * Executes a method of {@link Object} locally; {@code equals} and {@code hashCode} use the identity of the proxy.
     */
    @SuppressWarnings("ReferenceEquality")
    static Object invokeObjectMethod(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> Text.english("run.remote-object");
        };
    }
}
