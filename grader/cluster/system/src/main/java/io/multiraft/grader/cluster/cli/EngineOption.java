// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** Chooses the implementation of LevelDB. */
public final class EngineOption {
    private enum Engine {
        NATIVE,
        JAVA;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(names = "--engine", paramLabel = "native|java")
    private Engine engine;

    /** Makes the choice for all servers that this process opens. */
    public void apply() {
        if (engine != null) {
            System.setProperty("lab.engine", engine.label());
        }
    }

    /** The arguments that pass the choice on to {@code ./lab server}. */
    public List<String> arguments() {
        return engine == null ? List.of() : List.of("--engine", engine.label());
    }
}
