// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.text.Language;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailurePagesTest {
    @TempDir
    private Path home;

    private Path createFile(String name, long modifiedSeconds) throws IOException {
        Path file = home.resolve(".lab/failures").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "");
        Files.setLastModifiedTime(file, FileTime.fromMillis(modifiedSeconds * 1_000));
        return file;
    }

    @Test
    void aPageInAnotherLanguageGetsANote() throws IOException {
        Path page = createFile("firstTest-1.html", 10);

        Files.writeString(page, "<html lang=\"" + Language.ENGLISH.tag() + "\">");
        assertThat(FailurePages.noteOnLanguage(page)).isEmpty();
        Files.writeString(page, "<html lang=\"" + Language.CHINESE.tag() + "\">");
        assertThat(FailurePages.noteOnLanguage(page)).get().asString().contains("--lang en");
    }

    @Test
    void theLatestPageIsFound() throws IOException {
        FailurePages pages = FailurePages.of(home);
        assertThat(pages.latest("")).isEmpty();

        Path first = createFile("firstTest-1.html", 10);
        Path second = createFile("secondTest-1.html", 20);
        createFile("secondTest-1.trace.txt", 30);
        assertThat(pages.latest("")).contains(second);
        assertThat(pages.latest("firstTest")).contains(first);
    }
}
