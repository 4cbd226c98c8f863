// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import com.google.common.base.Ascii;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Text;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what the code under test has printed in the trace of a failed run. */
public final class PrintedLines {
    private static final int MAX_LINES = 5;
    private static final int MAX_LENGTH = 240;
    private static final Pattern LINE = Pattern.compile(" *\\S+ +(\\d{1,18}) (\\S+) +(\\S+) +(.*)");

    private PrintedLines() {}

    /** The last lines, each after the name of its node; none if the failure has no trace. */
    public static List<String> of(Path home, GradeReport.Failure failure) {
        if (failure.trace() == null || !Files.isRegularFile(home.resolve(failure.trace()))) {
            return List.of();
        }
        List<String> all = FileAccess.unchecked(() -> {
            try (BufferedReader trace = Files.newBufferedReader(home.resolve(failure.trace()))) {
                return ofLastSimulation(trace);
            }
        });
        int omitted = all.size() - MAX_LINES;
        return omitted <= 0
                ? all
                : Stream.concat(
                                Stream.of(Text.format("report.earlier-lines", omitted)),
                                all.stream().skip(omitted))
                        .toList();
    }

    /** A test can run several simulations, each of which numbers its events anew. Only the last one has failed. */
    private static List<String> ofLastSimulation(BufferedReader trace) throws IOException {
        List<String> printed = new ArrayList<>();
        long lastEvent = 0;
        for (String text = trace.readLine(); text != null; text = trace.readLine()) {
            Matcher line = LINE.matcher(text);
            if (!line.matches()) {
                continue;
            }
            long event = Long.parseLong(line.group(1));
            if (event < lastEvent) {
                printed.clear();
            }
            lastEvent = event;
            if (line.group(3).equals("prints")) {
                printed.add((line.group(2).equals("-") ? "" : line.group(2) + ": ")
                        + Ascii.truncate(line.group(4), MAX_LENGTH, "…"));
            }
        }
        return printed;
    }
}
