// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import io.multiraft.grader.load.Layer;
import picocli.CommandLine.Option;

/** Options that choose the implementation of each layer. */
public final class AllLayerOptions extends ShardLayerOptions {
    @Option(names = "--config", paramLabel = PARAMETER_LABEL, descriptionKey = "config-layer")
    private String config;

    @Option(names = "--client", paramLabel = PARAMETER_LABEL)
    private String client;

    @Override
    String optionFor(Layer layer) {
        return switch (layer) {
            case CONFIG -> config;
            case KV_CLIENT, SHARD_CLIENT -> client;
            default -> super.optionFor(layer);
        };
    }
}
