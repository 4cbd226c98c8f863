// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.common.base.Suppliers;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A method that the grader can call on an object of a submission, or vice versa. Its types are looked up once, because
 * reflection is slow.
 */
record BoundaryMethod(
        Method method, Supplier<MethodHandle> handle, List<DeclaredType> parameters, DeclaredType result) {
    static BoundaryMethod of(Method method) {
        return new BoundaryMethod(
                method,
                Suppliers.memoize(() -> handleOf(method)),
                Stream.of(method.getGenericParameterTypes())
                        .map(DeclaredType::new)
                        .toList(),
                new DeclaredType(method.getGenericReturnType()));
    }

    private static MethodHandle handleOf(Method method) {
        try {
            MethodHandle direct = MethodHandles.lookup().unreflect(method).asFixedArity();
            return direct.asType(direct.type().generic()).asSpreader(Object[].class, method.getParameterCount());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Throws what the method throws. {@link Method#invoke} would mistake a failed cast in a lambda for its own. */
    Object call(Object target, Object[] arguments) throws Throwable {
        return (Object) handle.get().invokeExact(target, arguments);
    }
}
