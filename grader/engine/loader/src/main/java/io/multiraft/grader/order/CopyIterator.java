// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/** Iterates over a copy of the elements of a table, and behaves like the table's own iterator if the table changes. */
final class CopyIterator<E> implements Iterator<E> {
    private final List<E> copy;
    private final IntSupplier size;
    private final Predicate<E> isPresent;
    private final Consumer<E> removal;
    private int expectedSize;
    private int next;

    /** The position of the element that {@link #remove} removes; -1 if there is none. */
    private int last = -1;

    /** An iterator that fails if something else changes the size of the table. */
    CopyIterator(List<E> copy, IntSupplier size, Consumer<E> removal) {
        this(copy, size, _ -> true, removal);
    }

    /** An iterator of a concurrent table, which skips the elements that have been removed. */
    CopyIterator(List<E> copy, Predicate<E> isPresent, Consumer<E> removal) {
        this(copy, () -> 0, isPresent, removal);
    }

    private CopyIterator(List<E> copy, IntSupplier size, Predicate<E> isPresent, Consumer<E> removal) {
        this.copy = copy;
        this.size = size;
        this.isPresent = isPresent;
        this.removal = removal;
        this.expectedSize = size.getAsInt();
    }

    @Override
    public boolean hasNext() {
        while (next < copy.size() && !isPresent.test(copy.get(next))) {
            next++;
        }
        return next < copy.size();
    }

    @Override
    public E next() {
        if (size.getAsInt() != expectedSize) {
            throw new ConcurrentModificationException();
        } else if (!hasNext()) {
            throw new NoSuchElementException();
        }
        last = next++;
        return copy.get(last);
    }

    @Override
    public void remove() {
        if (last < 0) {
            throw new IllegalStateException();
        }
        removal.accept(copy.get(last));
        last = -1;
        expectedSize = size.getAsInt();
    }
}
