// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.docs.DocumentsTest.FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Checks the links between pages of the documentation. */
public final class DocumentLinks {
    private static final Pattern LINK = Pattern.compile("\\[[^\\]\n]*\\]\\(([^)\\s]+)\\)");

    private DocumentLinks() {}

    /** Checks that each link in {@code document}, except web links, leads to an existing file and heading. */
    public static void assertThatAllHaveTargets(Path document) throws IOException {
        String text = FENCED.matcher(Files.readString(document)).replaceAll("");
        for (MatchResult link : LINK.matcher(text).results().toList()) {
            String target = link.group(1);
            if (target.contains("://")) {
                continue;
            }
            String[] parts = target.split("#", 2);
            Path file = parts[0].isEmpty() ? document : document.resolveSibling(parts[0]);
            assertThat(file).as("%s in %s", target, document).exists();
            if (parts.length == 2) {
                assertThat(Section.allOf(Files.readString(file)))
                        .map(Section::anchor)
                        .as("%s in %s", target, document)
                        .contains(parts[1]);
            }
        }
    }
}
