// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The pages in {@code folder} that show failed runs, and the files that belong to them. */
public record FailurePages(Path folder) {
    /** The pages of the repository {@code home}. */
    public static FailurePages of(Path home) {
        return new FailurePages(home.resolve(".lab/failures"));
    }

    /** The files whose names begin with {@code prefix}. The name of a file begins with the name of its test. */
    Stream<File> files(String prefix) {
        return Stream.ofNullable(folder().toFile().listFiles((dir, name) -> name.startsWith(prefix)))
                .flatMap(Stream::of);
    }

    /** The latest page whose file name begins with {@code prefix}; empty if there is none. */
    public Optional<Path> latest(String prefix) {
        return files(prefix)
                .filter(file -> file.getName().endsWith(".html"))
                .max(Comparator.comparingLong(File::lastModified))
                .map(File::toPath);
    }

    /** A note if {@code page} is in another language than the reader's. A page gets its words when it is written. */
    public static Optional<Text> noteOnLanguage(Path page) {
        String html = FileAccess.read(page);
        return Stream.of(Language.values())
                .filter(language -> language != Language.current())
                .filter(language -> html.contains("<html lang=\"" + language.tag() + "\">"))
                .findFirst()
                .map(_ -> Text.of("run.page-in-other-language"));
    }

    /** Deletes the files of all failures of {@code test}. */
    public void delete(String test) {
        files(test + "-").forEach(File::delete);
    }
}
