// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.collect.Lists;
import com.google.common.io.MoreFiles;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.run.PageLinks;
import io.multiraft.grader.testing.Browser;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the links on the pages of a sample of the mutants. {@code -Dmutants.every=N} takes every Nth one. */
@Tag("release")
class PagesOfMutantsTest {
    private static final int EVERY = Integer.getInteger("mutants.every", 25);

    @ParameterizedTest
    @ValueSource(strings = {"lab1", "lab2", "lab3", "lab4"})
    void eachLinkArrivesAtTheEventThatItNames(String lab, @TempDir Path pages, @TempDir Path profile) throws Exception {
        List<Path> patches = FileAccess.filesIn(LabHome.path().resolve("grader/" + lab + "/src/test/mutants")).stream()
                .filter(file -> file.toString().endsWith(".patch"))
                .sorted()
                .toList();
        List<String> arguments =
                new ArrayList<>(List.of("mutants", "--hints", "--seed", "1", "--pages", pages.toString()));
        Lists.partition(patches, EVERY).forEach(part -> arguments.add(MoreFiles.getNameWithoutExtension(part.get(0))));
        LabCommand.run(arguments.toArray(String[]::new));

        List<Path> written = FileAccess.filesIn(pages.resolve(lab));
        assertThat(written).hasSizeGreaterThan(patches.size() / EVERY / 2);
        try (Browser browser = Browser.start(profile)) {
            for (Path page : written) {
                assertThatCode(() -> new PageLinks(browser).followAll(page))
                        .as(page.toString())
                        .doesNotThrowAnyException();
            }
        }
    }
}
