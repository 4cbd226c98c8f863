// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;

/** Replaces {@link HashSet}, also as a superclass. It differs only in its {@link KeyOrder}. */
@SuppressWarnings("this-escape")
public class SeededHashSet<E> extends HashSet<E> {
    private static final int MIN_CAPACITY = 16;

    private KeyOrder order = new KeyOrder();

    public SeededHashSet() {}

    public SeededHashSet(int capacity) {
        super(capacity);
    }

    public SeededHashSet(int capacity, float loadFactor) {
        super(capacity, loadFactor);
    }

    public SeededHashSet(Collection<? extends E> content) {
        super(Math.max(MIN_CAPACITY, SeededHashMap.capacityFor(content.size())));
        addAll(content);
    }

    @SuppressWarnings("NonApiType") // the type of the method that it replaces
    public static <E> HashSet<E> newHashSet(int size) {
        return new SeededHashSet<>(SeededHashMap.capacityFor(size));
    }

    /** Opens the order of this set, which must be empty. */
    final void openOrder() {
        order = KeyOrder.alwaysOpen();
    }

    @Override
    public boolean add(E element) {
        if (order.isAffectedBy(element) && !super.contains(element)) {
            order.add(element, super.size(), inJavaOrder());
        }
        return super.add(element);
    }

    final Iterable<E> inJavaOrder() {
        return super::iterator;
    }

    private List<E> elements() {
        return order.arrange(super.iterator(), Function.identity());
    }

    @Override
    public Iterator<E> iterator() {
        return order.isOpen() ? new CopyIterator<>(elements(), this::size, super::remove) : super.iterator();
    }

    @Override
    public Spliterator<E> spliterator() {
        return order.isOpen() ? Spliterators.spliterator(this, Spliterator.DISTINCT) : super.spliterator();
    }

    @Override
    public Object[] toArray() {
        return order.isOpen() ? elements().toArray() : super.toArray();
    }

    @Override
    public <T> T[] toArray(T[] array) {
        return order.isOpen() ? elements().toArray(array) : super.toArray(array);
    }

    @Override
    @SuppressWarnings("unchecked")
    public Object clone() {
        SeededHashSet<E> copy = (SeededHashSet<E>) super.clone();
        copy.order = order.copy();
        return copy;
    }
}
