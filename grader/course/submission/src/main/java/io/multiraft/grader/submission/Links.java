// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Finds the address of a repository that was handed in instead of code. Such an upload is unknown code, and not an empty one. */
public final class Links {
    private static final Pattern TEXT_FILE = Pattern.compile("(?is).*\\.(txt|html?|url|webloc|desktop)");
    private static final Pattern LINK = Pattern.compile("\\b(https?://|ssh://|git@)\\w");
    private static final int MAX_BYTES = 20_000;

    private Links() {}

    /** Whether {@code file} is a text with a link. */
    public static boolean isIn(Path file) {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && FileAccess.unchecked(() -> {
                    try (InputStream content = Files.newInputStream(file)) {
                        return isIn(file.toString(), content);
                    }
                });
    }

    static boolean isIn(String name, InputStream content) throws IOException {
        return TEXT_FILE.matcher(name).matches()
                && LINK.matcher(TextFile.decode(content.readNBytes(MAX_BYTES)).text())
                        .find();
    }

    /** The rejection of an upload that has only the link in the file {@code name}. */
    public static RejectedSubmissionException rejection(String name) {
        return new RejectedSubmissionException(problem(name));
    }

    static Text problem(String name) {
        return Text.of("feedback.only-link", name);
    }
}
