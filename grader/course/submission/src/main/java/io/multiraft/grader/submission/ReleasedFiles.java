// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recognises the files that the latest release gave to students, so that they are not taken for somebody's changes. */
public final class ReleasedFiles {
    private static final Set<String> HASHES = hashesIn("released-files.txt");

    private ReleasedFiles() {}

    private static Set<String> hashesIn(String resource) {
        return FileAccess.resource(ReleasedFiles.class, resource)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .flatMap(line -> Stream.of(line.split(" ")))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether that release has published a text file with this content. */
    public static boolean contains(byte[] content) {
        return HASHES.contains(hash(content));
    }

    /** A hash of a text file that does not depend on its line ends. */
    public static String hash(byte[] content) {
        return Hashing.sha256()
                .hashString(TextFile.decode(content).text().stripTrailing(), StandardCharsets.UTF_8)
                .toString()
                .substring(0, 16);
    }
}
