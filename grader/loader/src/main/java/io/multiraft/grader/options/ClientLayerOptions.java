// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import java.util.Map;
import picocli.CommandLine.Option;

/** Options that choose the implementation of a client. */
public final class ClientLayerOptions extends LayerOptions {

    @Option(names = "--client", paramLabel = PARAMETER_LABEL)
    private String client;

    @Override
    void addLayerOverrides(Map<String, String> implementationByLabel) {
        implementationByLabel.put("client", client);
    }
}
