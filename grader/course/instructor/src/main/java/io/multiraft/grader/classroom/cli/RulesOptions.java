// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.cli;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The results of a class, and the rules by which their points become grades. */
final class RulesOptions extends ClassOptions {
    @Option(names = "--rules", paramLabel = "FILE")
    private Path file;

    @Override
    ClassState state() {
        return new ClassState(results(), file, this::printLine, this::printNotice);
    }
}
