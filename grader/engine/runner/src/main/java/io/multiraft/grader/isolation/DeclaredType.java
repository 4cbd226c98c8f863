// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.common.primitives.Primitives;
import com.google.common.reflect.TypeToken;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The type of a parameter, result or record component. Values from another process are checked against it, including
 * the elements of collections. Because of type erasure, Java itself does not check them, so an element of the wrong
 * type would cause an exception later, somewhere in the grader.
 */
final class DeclaredType {
    private final String name;
    private final Class<?> raw;

    /** The type arguments of an optional, a collection or a map; empty for all other types. */
    private final List<DeclaredType> arguments;

    DeclaredType(Type type) {
        name = type.getTypeName();
        raw = Primitives.wrap(TypeToken.of(type).getRawType());
        boolean hasElements =
                raw == Optional.class || Collection.class.isAssignableFrom(raw) || Map.class.isAssignableFrom(raw);
        arguments = hasElements && type instanceof ParameterizedType parameterized
                ? Stream.of(parameterized.getActualTypeArguments())
                        .map(DeclaredType::new)
                        .toList()
                : List.of();
    }

    /** The erasure of this type; for a primitive type, its wrapper class. */
    Class<?> raw() {
        return raw;
    }

    boolean allows(Object value) {
        return value == null
                ? raw == Void.class
                : raw.isInstance(value) && (arguments.isEmpty() || allowsElements(value));
    }

    private boolean allowsElements(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.isEmpty() || arguments.get(0).allows(optional.get());
        } else if (value instanceof Collection<?> elements) {
            return arguments.get(0).allowsAll(elements);
        }
        Map<?, ?> map = (Map<?, ?>) value;
        return arguments.get(0).allowsAll(map.keySet()) && arguments.get(1).allowsAll(map.values());
    }

    private boolean allowsAll(Collection<?> values) {
        for (Object value : values) {
            if (!allows(value)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return name;
    }
}
