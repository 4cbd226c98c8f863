// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The problems that were found when the results of several machines were merged.
 *
 * @param missing submissions without a result, or for which the grader failed, for example {@code lab1: alice}
 * @param conflicts submissions with two different results, of which the first was kept
 */
public record ResultMerge(List<String> missing, List<String> conflicts) {

    /** Copies the results in {@code sources} to {@code target}, which may already contain some. */
    public static ResultMerge into(ResultFolder target, List<ResultFolder> sources) throws IOException {
        List<String> conflicts = new ArrayList<>();
        for (ResultFolder source : sources) {
            for (String lab : source.labs()) {
                target.addSubmissions(lab, source.submissionNames(lab), source.submissionFiles(lab));
                for (SubmissionResult result : source.results(lab)) {
                    Optional<SubmissionResult> existing = target.result(lab, result.submission());
                    if (existing.isEmpty() || existing.get().status() == Status.ERROR) {
                        copySources(source, target, result);
                        target.write(result);
                    } else if (!existing.get().equals(result)) {
                        conflicts.add(lab + ": " + result.submission());
                    }
                }
            }
        }
        return new ResultMerge(missing(target), conflicts);
    }

    private static List<String> missing(ResultFolder target) {
        return target.labs().stream()
                .flatMap(lab -> target.submissionNames(lab).stream()
                        .filter(name -> target.result(lab, name)
                                .filter(result -> result.status() != Status.ERROR)
                                .isEmpty())
                        .map(name -> lab + ": " + name))
                .toList();
    }

    private static void copySources(ResultFolder from, ResultFolder to, SubmissionResult result) throws IOException {
        Path source = from.sources(result.lab()).resolve(result.submission());
        Path target = to.sources(result.lab()).resolve(result.submission());
        if (!Files.isDirectory(source)) {
            return;
        }
        if (Files.exists(target)) { // this folder holds the code of the result that is being replaced
            MoreFiles.deleteRecursively(target, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        try (Stream<Path> paths = Files.walk(source)) {
            for (Path path : paths.toList()) {
                Path copy = target.resolve(source.relativize(path).toString());
                if (Files.isDirectory(path)) {
                    Files.createDirectories(copy);
                } else {
                    Files.copy(path, copy);
                }
            }
        }
    }
}
