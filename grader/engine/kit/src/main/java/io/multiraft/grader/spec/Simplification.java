// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import io.multiraft.grader.text.Text;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One way to simplify the input of a failed {@link ModelBasedTest}: a value in one of its steps is replaced by a plainer
 * one. For example, "the third client sends a command with two follow-ups" may become "the first client sends…" or
 * "…with no follow-up". The {@link StepShrinker} keeps a simplification if the test still fails.
 *
 * <p>Steps are records, and this class reads and copies them by reflection, so that it works for all labs. It can
 * simplify each {@link Pick} and each component that is annotated with {@link Plain}, also in nested records.
 *
 * @param component the name of the record component
 * @param from its present value
 * @param to the plainer value
 * @param phrase see {@link Plain#phrase}
 */
record Simplification(String component, Object from, Object to, Text phrase) {
    private static final List<Pick> PLAIN_PICKS = List.of(Pick.FIRST, new Pick(1), new Pick(2));

    private static final ClassValue<List<RecordComponent>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
            return List.of(type.getRecordComponents());
        }
    };

    /** All simplifications of {@code step}; for each component, the plainest first. */
    static List<Simplification> of(Object step) {
        List<Simplification> simplifications = new ArrayList<>();
        for (RecordComponent component : componentsOf(step)) {
            Object value = read(component, step);
            Plain plain = component.getAnnotation(Plain.class);
            Text phrase = plain == null || plain.phrase().isEmpty() ? Text.EMPTY : Text.of(plain.phrase());
            plainValues(plain, value)
                    .takeWhile(other -> !other.equals(value) && !isGreater(other, value))
                    .forEach(other ->
                            simplifications.add(new Simplification(component.getName(), value, other, phrase)));
            simplifications.addAll(of(value));
        }
        return simplifications;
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

    /** A copy of {@code step} in which the component has the plainer value. */
    <S> S applyTo(S step) {
        return replace(step, from::equals);
    }

    /** A copy of {@code step} in which each pick of this name has the plainer value, whatever it was before. */
    <S> S applyToAllPicks(S step) {
        return replace(step, Pick.class::isInstance);
    }

    private <S> S replace(S step, Predicate<Object> isReplaced) {
        List<RecordComponent> components = componentsOf(step);
        List<Object> values = components.stream().map(each -> read(each, step)).toList();
        List<Object> changed = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            boolean matches = components.get(i).getName().equals(component) && isReplaced.test(value);
            changed.add(matches ? to : replace(value, isReplaced));
        }
        return changed.equals(values) ? step : copyWith(step, changed);
    }

    @SuppressWarnings("unchecked") // the copy has the class of the step
    private <S> S copyWith(S step, List<Object> values) {
        try {
            Constructor<?> canonical = step.getClass()
                    .getDeclaredConstructor(componentsOf(step).stream()
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new));
            canonical.setAccessible(true);
            return (S) canonical.newInstance(values.toArray());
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
