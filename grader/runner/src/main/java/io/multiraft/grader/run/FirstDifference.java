// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the first event in which two executions of the same run differ. */
final class FirstDifference {
    /** Two executions can be equal by chance, for example every other time if a set has two elements. */
    private static final int ATTEMPTS = 8;

    private static final int MAX_TRACED_RUNS = 3;
    private static final int MAX_LENGTH = 200;

    /** A line of a trace, unless its words are chosen by the code, which may harmlessly print an identity hash code. */
    private static final Pattern BEHAVIOUR =
            Pattern.compile(" *(\\S+) +\\d+ (\\S+) +(handles|sends|applies|completes|step) +(.*)");

    private FirstDifference() {}

    /** Executes the runs with both workers. Returns a sentence, or nothing if no difference shows again. */
    static Text find(RunRequest.Runs runs, Workers one, Workers other) {
        int tracedRuns = 0;
        for (long seed : Iterables.concat(Collections.nCopies(ATTEMPTS, runs.seeds()))) {
            RunRequest.SingleRun run = new RunRequest.SingleRun(runs.test(), runs.classes(), new RunInput.Seed(seed));
            if (one.execute(run).totals().traceHash()
                    != other.execute(run).totals().traceHash()) {
                List<String> first = behaviour(run, one);
                Optional<Text> found = Stream.generate(() -> between(first, behaviour(run, other)))
                        .limit(ATTEMPTS)
                        .filter(each -> !each.isEmpty())
                        .findFirst();
                if (found.isPresent() || ++tracedRuns == MAX_TRACED_RUNS) {
                    return found.orElse(Text.EMPTY);
                }
            }
        }
        return Text.EMPTY;
    }

    private static List<String> behaviour(RunRequest.SingleRun run, Workers workers) {
        try (TemporaryFolder folder = new TemporaryFolder("lab-difference")) {
            Path trace = folder.path().resolve("run.trace.txt");
            workers.execute(new RunRequest.TracedRun(run.test(), run.classes(), run.input(), trace.toString()));
            return Files.exists(trace) ? behaviour(TextFile.read(trace)) : List.of();
        }
    }

    static List<String> behaviour(String trace) {
        return trace.lines()
                .map(BEHAVIOUR::matcher)
                .filter(Matcher::matches)
                .map(line -> line.replaceFirst("$1 s: $2 $3 $4"))
                .toList();
    }

    static Text between(List<String> one, List<String> other) {
        int at = Arrays.mismatch(one.toArray(), other.toArray());
        return at < 0 ? Text.EMPTY : Text.of("run.first-difference", line(one, at), line(other, at));
    }

    private static Text line(List<String> lines, int at) {
        return at < lines.size()
                ? Text.verbatim(Ascii.truncate(lines.get(at), MAX_LENGTH, "…"))
                : Text.of("run.end-of-run");
    }
}
