// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.reflect.TypeToken;
import com.google.protobuf.MessageOrBuilder;
import io.multiraft.node.TraceEvent;
import io.multiraft.storage.Cursor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Wraps the code under test, so that a test can change each value that leaves it: what its methods return, and what it
 * passes to its context, its storage and its callbacks.
 */
final class OutputFilter {
    /** Gets the values that leave one object of a factory. */
    interface Change {
        /**
         * Returns {@code value}, or its replacement.
         *
         * @param place the method, the position and the type of the value
         * @param arguments all arguments of that method
         */
        Object apply(String place, Object value, Object[] arguments);
    }

    /** The arguments of these methods are neither sent nor stored. */
    private static final Set<String> UNCHANGED =
            Set.of("setTimer", "cancelTimer", "trace", "get", "scan", "sessions", "handleTask", "create", "decode");

    private static final ClassValue<Class<?>[]> INTERFACES = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            return TypeToken.of(type).getTypes().interfaces().rawTypes().stream()
                    .filter(each -> each.getName().matches("io\\.multiraft\\.(?!solutions).*|java\\.util\\.function.*"))
                    .filter(each -> !each.isSealed() && !MessageOrBuilder.class.isAssignableFrom(each))
                    .filter(each -> !List.of(TraceEvent.class, Cursor.class).contains(each))
                    .toArray(Class<?>[]::new);
        }
    };

    private final Change change;

    private OutputFilter(Change change) {
        this.change = change;
    }

    /** Each object of the factory gets a new {@link Change}, so that a run can be repeated. */
    static Object around(Object factory, Class<?> type, Supplier<Change> changes) {
        return Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        new OutputFilter(changes.get()).call(factory, /* isUnderTest= */ true, method, arguments));
    }

    private Object call(Object target, boolean isUnderTest, Method method, Object[] given) throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given.clone();
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = pass(arguments[i], /* leaves= */ !isUnderTest, method, "argument " + i, arguments);
        }
        try {
            method.trySetAccessible();
            return pass(method.invoke(target, arguments), /* leaves= */ isUnderTest, method, "result", arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private Object pass(Object value, boolean leaves, Method method, String position, Object[] arguments) {
        if (value == null || method.getDeclaringClass() == Object.class) {
            return value;
        }
        Class<?>[] interfaces = INTERFACES.get(value.getClass());
        if (interfaces.length > 0) {
            return Proxy.newProxyInstance(
                    OutputFilter.class.getClassLoader(),
                    interfaces,
                    (proxy, called, given) -> call(value, /* isUnderTest= */ leaves, called, given));
        }
        String type = value.getClass().getSimpleName();
        boolean isData = !UNCHANGED.contains(method.getName())
                && !value.getClass().getName().startsWith("io.grpc");
        return leaves && isData
                ? change.apply(method.getName() + " " + position + " " + type, value, arguments)
                : value;
    }
}
