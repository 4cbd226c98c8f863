// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;

/** Tells an assignment that changes a field from one that repeats its value. Runs no code under test. */
final class AssignedFields {
    private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            Map<String, Field> fields = new HashMap<>();
            for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
                for (Field field : owner.getDeclaredFields()) {
                    if (field.trySetAccessible()) {
                        fields.putIfAbsent(field.getName(), field);
                    }
                }
            }
            return fields;
        }
    };

    private AssignedFields() {}

    @SuppressWarnings("ReferenceEquality") // equals could be code under test
    static boolean hasValue(Object target, String name, Object value) {
        try {
            Field field = FIELDS.get(target.getClass()).get(name);
            if (field == null) {
                return false;
            }
            Object old = field.get(target);
            boolean isValue = field.getType().isPrimitive() || old instanceof String;
            return isValue ? old.equals(value) : old == value;
        } catch (IllegalAccessException | LinkageError e) {
            return false; // pages do not show a field that cannot be read
        }
    }
}
