// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/**
 * A method that the grader can call on an object of a submission, or vice versa. Its types are looked up once, because
 * reflection is slow.
 */
record BoundaryMethod(Method method, List<DeclaredType> parameters, DeclaredType result) {
    static BoundaryMethod of(Method method) {
        method.trySetAccessible(); // saves an access check in each call
        return new BoundaryMethod(
                method,
                Stream.of(method.getGenericParameterTypes())
                        .map(DeclaredType::new)
                        .toList(),
                new DeclaredType(method.getGenericReturnType()));
    }
}
