// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import io.multiraft.grader.load.Layer;
import picocli.CommandLine.Option;

/** Options that choose the implementation of each layer. */
public final class AllLayerOptions extends StoreLayerOptions {
    @Option(names = "--config", paramLabel = PARAMETER_LABEL, descriptionKey = "config-layer")
    private String config;

    @Override
    String optionFor(Layer layer) {
        return layer == Layer.CONFIG ? config : super.optionFor(layer);
    }
}
