// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/**
 * The compiled classes of each layer that a test uses. Immutable.
 *
 * @param layers classes by layer; empty for a test that is not run
 */
public record CompiledLayers(Map<Layer, CompiledPackage> layers) {

    public CompiledLayers {
        layers = layers.isEmpty() ? Map.of() : Collections.unmodifiableMap(new EnumMap<>(layers));
    }

    /** Transactions need both layers of lab 4. If a process has only one, the other comes from the same package. */
    CompiledPackage packageOf(Layer layer) {
        return switch (layer) {
            case SHARD -> layers.getOrDefault(layer, layers.get(Layer.SHARD_CLIENT));
            case SHARD_CLIENT -> layers.getOrDefault(layer, layers.get(Layer.SHARD));
            default -> layers.get(layer);
        };
    }

    /** Returns a copy in which {@code replacement} is used for all layers whose package has the same name. */
    public CompiledLayers with(CompiledPackage replacement) {
        Map<Layer, CompiledPackage> newLayers = new EnumMap<>(Layer.class);
        newLayers.putAll(layers);
        newLayers.replaceAll((layer, old) -> old.packageName().equals(replacement.packageName()) ? replacement : old);
        return new CompiledLayers(newLayers);
    }
}
