// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import com.google.common.collect.ForwardingSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Replaces the factories of {@link Set}. Java gives their results another order in each process, whatever they contain. */
public final class ImmutableSets {
    private ImmutableSets() {}

    @SafeVarargs
    @SuppressWarnings("varargs")
    public static <E> Set<E> of(E... elements) {
        return inOpenOrder(Set.of(elements), Arrays.asList(elements));
    }

    public static <E> Set<E> copyOf(Collection<? extends E> elements) {
        List<E> inOrder = List.copyOf(elements);
        return inOpenOrder(Set.copyOf(inOrder), inOrder);
    }

    /** Java has checked the elements when it created {@code checked}. */
    private static <E> Set<E> inOpenOrder(Set<E> checked, List<E> elements) {
        if (checked.size() < 2) {
            return checked;
        }
        SeededHashSet<E> set = new SeededHashSet<>();
        set.openOrder();
        set.addAll(elements);
        return new ImmutableSet<>(set);
    }

    static final class ImmutableSet<E> extends ForwardingSet<E> {
        final Set<E> content;
        private final Set<E> view;

        ImmutableSet(Set<E> content) {
            this.content = content;
            this.view = Collections.unmodifiableSet(content);
        }

        @Override
        protected Set<E> delegate() {
            return view;
        }
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static <E> E[] arrayOf(E... elements) {
        return elements;
    }

    public static <E> Set<E> of() {
        return Set.of();
    }

    public static <E> Set<E> of(E e1) {
        return Set.of(e1);
    }

    public static <E> Set<E> of(E e1, E e2) {
        return of(arrayOf(e1, e2));
    }

    public static <E> Set<E> of(E e1, E e2, E e3) {
        return of(arrayOf(e1, e2, e3));
    }

    public static <E> Set<E> of(E e1, E e2, E e3, E e4) {
        return of(arrayOf(e1, e2, e3, e4));
    }

    public static <E> Set<E> of(E e1, E e2, E e3, E e4, E e5) {
        return of(arrayOf(e1, e2, e3, e4, e5));
    }

    public static <E> Set<E> of(E e1, E e2, E e3, E e4, E e5, E e6) {
        return of(arrayOf(e1, e2, e3, e4, e5, e6));
    }

    public static <E> Set<E> of(E e1, E e2, E e3, E e4, E e5, E e6, E e7) {
        return of(arrayOf(e1, e2, e3, e4, e5, e6, e7));
    }

    public static <E> Set<E> of(E e1, E e2, E e3, E e4, E e5, E e6, E e7, E e8) {
        return of(arrayOf(e1, e2, e3, e4, e5, e6, e7, e8));
    }

    public static <E> Set<E> of(E e1, E e2, E e3, E e4, E e5, E e6, E e7, E e8, E e9) {
        return of(arrayOf(e1, e2, e3, e4, e5, e6, e7, e8, e9));
    }

    public static <E> Set<E> of(E e1, E e2, E e3, E e4, E e5, E e6, E e7, E e8, E e9, E e10) {
        return of(arrayOf(e1, e2, e3, e4, e5, e6, e7, e8, e9, e10));
    }
}
