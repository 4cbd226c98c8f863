// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.Layer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The lower layers on which the original code of a bug hunt was measured. The hunt uses the same ones, because other
 * layers lead to other runs, and the choice would otherwise depend on the repository around the hunt.
 *
 * @param referenceLayers by the name of a step, the layers for which the reference has stood in
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record HuntLayers(Map<String, List<Layer>> referenceLayers) {
    /** The file in the folder of a hunt that has these layers, and the tests that a repair must pass. */
    public static final String FILE = "hunt-tests.json";

    static final HuntLayers NONE = new HuntLayers(Map.of());

    /** Adds what a stored hunt may lack. */
    public HuntLayers {
        referenceLayers = Objects.requireNonNullElse(referenceLayers, Map.of());
    }

    static HuntLayers of(Path home) {
        Path file = home.resolve(FILE);
        return Files.exists(file) ? Json.read(file, HuntLayers.class) : NONE;
    }
}
