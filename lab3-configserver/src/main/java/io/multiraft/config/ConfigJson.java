// SPDX-License-Identifier: Apache-2.0
package io.multiraft.config;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.node.Address;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Converts configurations to and from JSON, in exactly the book's format: one line, groups in numeric order. */
public final class ConfigJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addMixIn(Address.class, AddressMixIn.class)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private ConfigJson() {}

    /** Converts {@code config} to one line of JSON. */
    public static String write(Config config) {
        return MAPPER.writeValueAsString(config);
    }

    /**
     * Parses a configuration in the format of {@link #write}.
     *
     * @throws IllegalArgumentException if {@code json} is not a valid configuration
     */
    public static Config read(String json) {
        try {
            return MAPPER.readValue(json, Config.class);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("not a valid configuration: " + e.getOriginalMessage(), e);
        }
    }

    /** Represents an address as a JSON string. */
    private interface AddressMixIn {
        @JsonValue
        String text();

        @JsonCreator
        static Address of(String text) {
            return new Address(text);
        }
    }
}
