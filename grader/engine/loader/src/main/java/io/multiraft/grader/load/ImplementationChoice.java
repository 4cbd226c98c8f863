// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses an implementation for each layer: {@code mine}, {@code reference} or the folder of another repository.
 * Immutable.
 *
 * @param defaultImplementation implementation of the layers that {@code overrides} does not contain
 * @param overrides implementations of individual layers
 */
public record ImplementationChoice(String defaultImplementation, Map<Layer, String> overrides) {

    public ImplementationChoice {
        overrides = overrides.isEmpty() ? Map.of() : new EnumMap<>(overrides);
    }

    /** Chooses the same implementation for all layers. */
    public static ImplementationChoice all(String implementation) {
        return new ImplementationChoice(implementation, Map.of());
    }

    /** The implementation of {@code layer}. */
    public String of(Layer layer) {
        return overrides.getOrDefault(layer, defaultImplementation);
    }

    /** Returns a copy with another implementation of {@code layer}. */
    public ImplementationChoice with(Layer layer, String implementation) {
        Map<Layer, String> newOverrides = new EnumMap<>(Layer.class);
        newOverrides.putAll(overrides);
        newOverrides.put(layer, implementation);
        return new ImplementationChoice(defaultImplementation, newOverrides);
    }

    /** Returns a copy in which {@code layers} come from the reference. */
    public ImplementationChoice withReferenceFor(List<Layer> layers) {
        ImplementationChoice choice = this;
        for (Layer layer : layers) {
            choice = choice.with(layer, "reference");
        }
        return choice;
    }

    /** Maps the {@linkplain Layer#label label} of each of {@code layers} to its implementation. */
    public Map<String, String> byLabel(List<Layer> layers) {
        Map<String, String> byLabel = new LinkedHashMap<>();
        layers.forEach(layer -> byLabel.put(layer.label(), of(layer)));
        return byLabel;
    }
}
