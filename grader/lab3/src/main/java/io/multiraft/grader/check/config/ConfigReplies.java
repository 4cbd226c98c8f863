// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;

/** Reads the replies of a config server under test. */
public final class ConfigReplies {
    private ConfigReplies() {}

    /**
     * Decodes the configuration in the reply to a query.
     *
     * @throws Violation if the reply contains no valid configuration
     */
    public static Config configIn(ConfigReply reply) {
        try {
            return ConfigEncoding.decode(reply.getConfig());
        } catch (IllegalArgumentException e) {
            throw new Violation(Property.PROTOCOL, Text.of("config.malformed-configuration", e.getMessage()));
        }
    }
}
