// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.files.FileAccess;
import java.util.List;

/** Migrates stored reports whose failures have a message but no {@code kind}. */
final class EarlierReports {
    /** Pairs of a kind and the words with which its message begins in such a report. */
    private static final List<String[]> KINDS = FileAccess.resource(EarlierReports.class, "earlier-kinds.txt")
            .lines()
            .map(line -> line.split(" ", 2))
            .toList();

    private EarlierReports() {}

    /** The kind of a failure with this message, as far as anything depends on it. */
    static String kindOf(String message) {
        return KINDS.stream()
                .filter(kind -> message != null && message.startsWith(kind[1]))
                .map(kind -> kind[0])
                .findFirst()
                .orElse(Finding.OTHER_KIND);
    }
}
