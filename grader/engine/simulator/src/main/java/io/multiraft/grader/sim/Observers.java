// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The observers of a run, in order. For each frequent callback, there is a list of those that override it. */
final class Observers {
    private static final ClassValue<Set<String>> OVERRIDDEN = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.getDeclaringClass() != Observer.class)
                    .map(Method::getName)
                    .collect(Collectors.toSet());
        }
    };

    final List<Observer> all = new ArrayList<>();
    final List<Observer> onSend = new ArrayList<>();
    final List<Observer> onDeliver = new ArrayList<>();
    final List<Observer> onEffect = new ArrayList<>();
    final List<Observer> afterDurabilityBarrier = new ArrayList<>();

    private final Map<String, List<Observer>> byCallback = Map.of(
            "onSend",
            onSend,
            "onDeliver",
            onDeliver,
            "onEffect",
            onEffect,
            "afterDurabilityBarrier",
            afterDurabilityBarrier);

    void add(Observer observer) {
        all.add(observer);
        Observer inner = observer instanceof GroupObserver group ? group.observer() : observer;
        Set<String> overridden = OVERRIDDEN.get(inner.getClass());
        byCallback.forEach((callback, list) -> {
            if (overridden.contains(callback)) {
                list.add(observer);
            }
        });
    }

    void replaceAll(UnaryOperator<Observer> wrapper) {
        List<Observer> wrapped = all.stream().map(wrapper).toList();
        all.clear();
        byCallback.values().forEach(List::clear);
        wrapped.forEach(this::add);
    }
}
