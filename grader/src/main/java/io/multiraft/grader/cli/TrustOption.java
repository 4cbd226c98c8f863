// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The option of the commands that run code with all rights of their user, and therefore refuse that of other people. */
final class TrustOption {
    @Option(names = "--no-isolated", descriptionKey = "trusts-code")
    private boolean trustsCode;

    /**
     * Refuses the code of another folder, unless the option is given. A folder within the repository is no exception, because
     * instructors keep downloads and results there. Only the grader itself puts code into {@code .lab}.
     */
    void requireTrusted(ImplementationChoice choice) {
        for (Layer layer : Layer.values()) {
            if (!trustsCode && !isOwn(choice.of(layer))) {
                throw new IllegalArgumentException(Text.format("cli.code-not-isolated", choice.of(layer)));
            }
        }
    }

    private static boolean isOwn(String implementation) {
        if (List.of("mine", "reference").contains(implementation)) {
            return true;
        }
        Path code = FileAccess.unchecked(() -> Path.of(implementation).toRealPath());
        Path root =
                FileAccess.unchecked(() -> LabHome.repositoryOf(LabHome.path()).toRealPath());
        return code.equals(root) || code.equals(root.resolve("solutions")) || code.startsWith(root.resolve(".lab"));
    }
}
