// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells which bucket an argument of a given type, such as a chunk or a request, is about. Runs no code under test. */
final class BucketOfArgument {
    /** A field of a protobuf message ends with an underscore. */
    private static final Set<String> NAMES = Set.of("bucket", "bucket_");

    private static final ClassValue<Optional<Field>> FIELD = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> type) {
            if (!GivenClasses.includes(type.getName())) {
                return Optional.empty();
            }
            try {
                return Stream.of(type.getDeclaredFields())
                        .filter(field -> field.getType() == int.class && !Modifier.isStatic(field.getModifiers()))
                        .filter(field -> NAMES.contains(field.getName()))
                        .filter(Field::trySetAccessible)
                        .findFirst();
            } catch (LinkageError e) {
                return Optional.empty(); // the type of a field is not available to the code under test
            }
        }
    };

    private BucketOfArgument() {}

    /** Whether {@code value} is a record with an {@code int} that equals {@code bucket}, whatever that stands for. */
    static boolean occursIn(Object value, int bucket) {
        try {
            for (Field field : value instanceof Record ? value.getClass().getDeclaredFields() : new Field[0]) {
                if (field.getType() == int.class
                        && !Modifier.isStatic(field.getModifiers())
                        && field.trySetAccessible()
                        && field.getInt(value) == bucket) {
                    return true;
                }
            }
            return false;
        } catch (IllegalAccessException | LinkageError e) {
            return false; // the type of a field is not available to the code under test
        }
    }

    /** {@link MethodCall#NO_BUCKET} if {@code argument} stands for none. */
    static int of(Object argument) {
        Optional<Field> field = argument == null ? Optional.empty() : FIELD.get(argument.getClass());
        try {
            return field.isPresent() ? field.get().getInt(argument) : MethodCall.NO_BUCKET;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
