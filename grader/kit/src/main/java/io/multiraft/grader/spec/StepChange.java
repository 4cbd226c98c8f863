// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.text.Text;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives a component of a step a {@link Plain} value. The component may be that of a nested record.
 *
 * @param phrase see {@link Plain#phrase}
 */
record StepChange(String component, Object from, Object to, Text phrase) {
    private static final List<Pick> PLAIN_PICKS = List.of(Pick.FIRST, new Pick(1), new Pick(2));

    private static final ClassValue<List<RecordComponent>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
            return List.of(type.getRecordComponents());
        }
    };

    /** The changes that make {@code step} plainer; for each component, the plainest first. */
    static List<StepChange> of(Object step) {
        List<StepChange> changes = new ArrayList<>();
        for (RecordComponent component : componentsOf(step)) {
            Object value = read(component, step);
            Plain plain = component.getAnnotation(Plain.class);
            Text phrase = plain == null || plain.phrase().isEmpty() ? Text.EMPTY : Text.of(plain.phrase());
            plainValues(plain, value)
                    .takeWhile(other -> !other.equals(value) && !isGreater(other, value))
                    .forEach(other -> changes.add(new StepChange(component.getName(), value, other, phrase)));
            changes.addAll(of(value));
        }
        return changes;
    }

    private static Stream<?> plainValues(Plain plain, Object value) {
        if (value instanceof Pick) {
            return PLAIN_PICKS.stream();
        } else if (value instanceof Optional<?> optional && optional.orElse(null) instanceof Pick) {
            return Stream.concat(
                    Stream.of(Optional.empty()), PLAIN_PICKS.stream().map(Optional::of));
        }
        return plain == null ? Stream.empty() : Stream.of(plain.value()).map(words -> parse(words, value));
    }

    private static Object parse(String words, Object example) {
        if (example instanceof Enum<?> constant) {
            return Enum.valueOf(constant.getDeclaringClass(), words);
        } else if (example instanceof Integer) {
            return Integer.valueOf(words);
        }
        return example instanceof Long ? Long.valueOf(words) : Boolean.valueOf(words);
    }

    private static boolean isGreater(Object value, Object other) {
        return value instanceof Number number && number.doubleValue() > Math.abs(((Number) other).doubleValue());
    }

    /** A copy of {@code step} with this change; all other picks of the same name change too if {@code allPicks}. */
    @SuppressWarnings("unchecked") // the copy has the class of the step
    <S> S applyTo(S step, boolean allPicks) {
        List<RecordComponent> components = componentsOf(step);
        List<Object> values = components.stream().map(each -> read(each, step)).toList();
        List<Object> changed = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            boolean matches = allPicks ? value instanceof Pick : from.equals(value);
            changed.add(matches && components.get(i).getName().equals(component) ? to : applyTo(value, allPicks));
        }
        if (changed.equals(values)) {
            return step;
        }
        try {
            Constructor<?> canonical = step.getClass()
                    .getDeclaredConstructor(
                            components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            canonical.setAccessible(true);
            return (S) canonical.newInstance(changed.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot change " + component + " of " + step, e);
        }
    }

    private static List<RecordComponent> componentsOf(Object value) {
        return value instanceof Record && !(value instanceof Pick) ? COMPONENTS.get(value.getClass()) : List.of();
    }

    private static Object read(RecordComponent component, Object step) {
        try {
            component.getAccessor().setAccessible(true);
            return component.getAccessor().invoke(step);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component, e);
        }
    }
}
