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

    /** Returns a copy in which {@code replacement} is used for all layers whose package has the same name. */
    public CompiledLayers with(CompiledPackage replacement) {
        Map<Layer, CompiledPackage> newLayers = new EnumMap<>(Layer.class);
        newLayers.putAll(layers);
        newLayers.replaceAll((layer, old) -> old.packageName().equals(replacement.packageName()) ? replacement : old);
        return new CompiledLayers(newLayers);
    }
}
