// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import java.util.Map;
import picocli.CommandLine.Option;

/** Options that choose the implementation of each layer of a shard server. */
public class ShardLayerOptions extends LayerOptions {
    @Option(names = "--raft", paramLabel = PARAMETER_LABEL)
    private String raft;

    @Option(names = "--kv", paramLabel = PARAMETER_LABEL)
    private String kv;

    @Option(names = "--shard", paramLabel = PARAMETER_LABEL)
    private String shard;

    @Override
    void addLayerOverrides(Map<String, String> implementationByLabel) {
        implementationByLabel.put("raft", raft);
        implementationByLabel.put("kv", kv);
        implementationByLabel.put("shard", shard);
    }
}
