// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import io.multiraft.grader.load.Layer;
import picocli.CommandLine.Option;

/** Options that choose the implementation of each layer of a shard server, and that of the client. */
public class StoreLayerOptions extends LayerOptions {
    @Option(names = "--raft", paramLabel = PARAMETER_LABEL)
    private String raft;

    @Option(names = "--kv", paramLabel = PARAMETER_LABEL)
    private String kv;

    @Option(names = "--shard", paramLabel = PARAMETER_LABEL)
    private String shard;

    @Option(names = "--client", paramLabel = PARAMETER_LABEL)
    private String client;

    @Override
    String optionFor(Layer layer) {
        return switch (layer) {
            case RAFT -> raft;
            case KV -> kv;
            case SHARD -> shard;
            case KV_CLIENT, SHARD_CLIENT -> client;
            case CONFIG -> null;
        };
    }
}
