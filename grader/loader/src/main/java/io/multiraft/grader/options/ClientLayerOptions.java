// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import java.util.Map;
import picocli.CommandLine.Option;

/** Options that choose the implementation of a client. */
public final class ClientLayerOptions extends LayerOptions {
    static final String DESCRIPTION = "Implementation of the client, if it differs from --impl.";

    @Option(names = "--client", paramLabel = PARAMETER_LABEL, description = DESCRIPTION)
    private String client;

    @Override
    void addLayerOverrides(Map<String, String> implementationByLabel) {
        implementationByLabel.put("client", client);
    }
}
