// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The results of a class, and the rules by which their points become grades. */
final class RulesOptions extends ClassOptions {
    @Option(names = "--rules", paramLabel = "FILE")
    private Path file;

    ClassState state(Consumer<String> notices) {
        return new ClassState(results(), file, notices);
    }
}
