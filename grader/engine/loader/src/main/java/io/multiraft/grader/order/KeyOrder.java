// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import io.multiraft.grader.sim.OrderSeed;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/**
 * The iteration order of one hash table. It is Java's order while all keys have repeatable hash codes. After that, the
 * order is <i>open</i>: it follows from the {@link OrderSeed}, and from the order in which the keys were added.
 */
final class KeyOrder {
    private static final int MAX_REMOVED_KEYS = 16;

    private static final StackWalker STACK = StackWalker.getInstance();

    /** The number of each key, in the order of arrival; null while the order is not open. It may have removed keys. */
    private IdentityHashMap<Object, Long> numbers;

    private long nextNumber;

    boolean isOpen() {
        return numbers != null;
    }

    /** An order that is open, whatever the keys are. */
    static KeyOrder alwaysOpen() {
        KeyOrder order = new KeyOrder();
        order.numbers = new IdentityHashMap<>(4);
        return order;
    }

    /** Whether {@code key} must be {@linkplain #add added} if it is new. */
    boolean isAffectedBy(Object key) {
        return isOpen() || !ValueHash.isRepeatable(key);
    }

    /**
     * Opens the order, and gives a number to a new key. Must be called before the key is put into the table.
     *
     * @param keys the present keys, in Java's order
     */
    void add(Object key, int size, Iterable<?> keys) {
        if (!isOpen()) {
            numbers = new IdentityHashMap<>(4);
            keys.forEach(present -> numbers.put(present, nextNumber++));
        } else if (numbers.size() > 2 * size + MAX_REMOVED_KEYS) {
            IdentityHashMap<Object, Long> ofPresentKeys = new IdentityHashMap<>(size);
            keys.forEach(present -> ofPresentKeys.put(present, numbers.get(present)));
            numbers = ofPresentKeys;
        }
        numbers.put(key, nextNumber++);
    }

    KeyOrder copy() {
        KeyOrder copy = new KeyOrder();
        copy.numbers = numbers == null ? null : new IdentityHashMap<>(numbers);
        copy.nextNumber = nextNumber;
        return copy;
    }

    /** A copy of {@code elements}, which come in Java's order, in the order of this table. */
    <E> List<E> arrange(Iterator<E> elements, Function<E, ?> keyOf) {
        List<E> arranged = new ArrayList<>();
        elements.forEachRemaining(arranged::add);
        if (isOpen() && arranged.size() > 1) {
            OrderSeed seed = OrderSeed.current();
            long value = seed.get();
            arranged.sort(Comparator.comparingLong(each -> SimRandom.mix(value, numbers.get(keyOf.apply(each)))));
            noteCaller(seed);
        }
        return arranged;
    }

    /** Given code and libraries may iterate on behalf of the code under test, so their frames are skipped. */
    private static void noteCaller(OrderSeed seed) {
        STACK.walk(frames -> frames.filter(frame -> isUnderTest(frame.getClassName()))
                        .findFirst())
                .ifPresent(frame -> seed.noteUse(frame.getFileName() + ":" + frame.getLineNumber()));
    }

    private static boolean isUnderTest(String className) {
        return className.startsWith("io.multiraft.lab") || className.startsWith("io.multiraft.solutions.");
    }
}
