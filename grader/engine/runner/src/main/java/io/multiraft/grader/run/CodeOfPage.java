// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Which code has run in the failure that a page shows. It is stored beside the page.
 *
 * @param implementation that of the test's lab; {@code mine} also if the reference has run on a layer of the student
 * @param classes for each of the student's layers, the name of the folder of its classes, which has the hash of the sources
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CodeOfPage(String implementation, Map<Layer, String> classes) {
    private static final String OWN_CODE = "mine";

    /** Refuses the content of a damaged file. */
    public CodeOfPage {
        Objects.requireNonNull(implementation, "implementation");
        Objects.requireNonNull(classes, "classes");
    }

    static void write(Path page, PlannedTest planned) {
        Map<Layer, String> classes = new EnumMap<>(Layer.class);
        planned.classes().layers().forEach((layer, compiled) -> {
            if (planned.choice().of(layer).equals(OWN_CODE)) {
                classes.put(layer, Path.of(compiled.folder()).getFileName().toString());
            }
        });
        String ofLab = planned.choice().of(Layer.firstOf(planned.test().lab()));
        Json.write(
                fileBeside(page),
                new CodeOfPage(ofLab.equals("reference") && !classes.isEmpty() ? OWN_CODE : ofLab, classes));
    }

    private static Path fileBeside(Path page) {
        return page.resolveSibling(page.getFileName().toString().replaceFirst("\\.html$", ".tested.json"));
    }

    /** A note if {@code page} is known to show other code than the student now has in the repository {@code home}. */
    public static Optional<Text> noteOn(Path page, Path home) {
        try {
            CodeOfPage code = Json.read(fileBeside(page), CodeOfPage.class);
            if (!OWN_CODE.equals(code.implementation)) {
                return Optional.of(Text.of("run.page-of-other-code", UntrustedText.printable(code.implementation)));
            }
            boolean isCurrent = code.classes.entrySet().stream()
                    .allMatch(layer -> layer.getValue()
                            .contains(SourceTree.ofStudent(home, layer.getKey()).hash()));
            return isCurrent ? Optional.empty() : Optional.of(Text.of("run.page-of-older-code"));
        } catch (UncheckedIOException | ImplementationException e) {
            return Optional.empty(); // the page does not record its code, or the sources cannot be read
        }
    }
}
