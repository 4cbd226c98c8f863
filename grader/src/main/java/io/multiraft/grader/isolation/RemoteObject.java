// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Stands for an object on the other side of the boundary, and passes calls on to it. */
record RemoteObject(Endpoint endpoint, int number) implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};
    private static final Class<?>[] NO_INTERFACES = {};

    /** The remote object that {@code object} is a proxy for; null if it is no such proxy. */
    static RemoteObject of(Object object) {
        return object instanceof Proxy && Proxy.getInvocationHandler(object) instanceof RemoteObject remote
                ? remote
                : null;
    }

    /** Returns a proxy for the remote object. It implements {@code type}, or no interface if that is {@code Object}. */
    Object as(Class<?> type) {
        return Proxy.newProxyInstance(
                RemoteObject.class.getClassLoader(), type.isInterface() ? new Class<?>[] {type} : NO_INTERFACES, this);
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        int methodNumber = BoundaryTypes.numberOf(method);
        if (methodNumber >= 0) {
            return endpoint.call(number, methodNumber, arguments == null ? NO_ARGUMENTS : arguments);
        } else if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        return invokeObjectMethod(proxy, method, arguments);
    }

    /**
     * Executes a method of {@link Object} locally; {@code equals} and {@code hashCode} use the identity of the proxy.
     */
    static Object invokeObjectMethod(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> "a remote object";
        };
    }
}
