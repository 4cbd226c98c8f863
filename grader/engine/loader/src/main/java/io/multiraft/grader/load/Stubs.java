// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.collect.Streams;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Tells a stub that is still as in the skeleton from a method that a student has written around its TODO comment. */
public final class Stubs {
    /** What follows a TODO comment in the skeletons, which never change. */
    private static final Set<String> PLACEHOLDERS = Set.of(
            "return 0;",
            "return this;",
            "return true;",
            "return Config.initial(nBuckets);",
            "return ConfigCommands.LATEST;",
            "return Optional.empty();",
            "return Replies.appendEntries(currentTerm, true);",
            "return bucket(id).is(BucketStatus.SERVING) && bucketsToPull().isEmpty();",
            "return curConfig.version() == 0 && next.version() > 0;",
            "return members.get(0);",
            "return move.to() == gid ? serving(id, move.version()) : absent(id);",
            "return new Outcome.Replied(executeWithoutDedup(command).reply());",
            "submit(request, onOutcome);");

    /** What precedes a TODO comment that is not at the beginning of its method. */
    private static final Set<String> GIVEN_LINES = Set.of(
            "voters = peers;",
            "this.storage = storage;",
            "C command = application.decode(logged.getCommand());",
            "bucketsToPull.clear();");

    private Stubs() {}

    /** Whether {@code gap} still throws its {@code TodoException}, or has only the code of the skeleton. */
    public static boolean isUntouched(UnwrittenMethod gap) {
        if (gap.throwsException()) {
            return true;
        }
        List<String> lines =
                TextFile.decode(FileAccess.readBytes(gap.file())).text().lines().toList();
        String before = Streams.findLast(code(lines.stream().limit(gap.line()))).orElse("");
        return (before.endsWith("{") || GIVEN_LINES.contains(before))
                && code(lines.stream().skip(gap.line()))
                        .takeWhile(line -> !line.equals("}"))
                        .allMatch(PLACEHOLDERS::contains);
    }

    private static Stream<String> code(Stream<String> lines) {
        return lines.map(String::strip).filter(line -> !line.isEmpty() && !line.startsWith("//"));
    }
}
