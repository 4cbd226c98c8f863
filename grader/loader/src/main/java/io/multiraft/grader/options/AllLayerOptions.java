// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import java.util.Map;
import picocli.CommandLine.Option;

/** Options that choose the implementation of each layer. */
public final class AllLayerOptions extends ShardLayerOptions {
    @Option(names = "--config", paramLabel = PARAMETER_LABEL, descriptionKey = "config-layer")
    private String config;

    @Option(names = "--client", paramLabel = PARAMETER_LABEL)
    private String client;

    @Override
    void addLayerOverrides(Map<String, String> implementationByLabel) {
        super.addLayerOverrides(implementationByLabel);
        implementationByLabel.put("config", config);
        implementationByLabel.put("client", client);
    }
}
