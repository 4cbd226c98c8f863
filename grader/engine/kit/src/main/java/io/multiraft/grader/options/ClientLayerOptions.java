// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import io.multiraft.grader.load.Layer;
import picocli.CommandLine.Option;

/** Options that choose the implementation of a client. */
public final class ClientLayerOptions extends LayerOptions {

    @Option(names = "--client", paramLabel = PARAMETER_LABEL)
    private String client;

    @Override
    String optionFor(Layer layer) {
        return layer == Layer.KV_CLIENT || layer == Layer.SHARD_CLIENT ? client : null;
    }
}
