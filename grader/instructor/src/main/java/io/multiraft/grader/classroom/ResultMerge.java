// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The problems that were found when the results of several machines were merged.
 *
 * @param missing submissions without a result, or for which the grader failed, for example {@code lab1: alice}
 * @param conflicts submissions with two different results, of which the first was kept
 * @param otherOptions what differs between folders that should have been graded alike, one line each
 */
public record ResultMerge(List<String> missing, List<String> conflicts, List<String> otherOptions) {
    /** Copies the results in {@code sources} to {@code target}, which may already contain some. */
    public static ResultMerge into(ResultFolder target, List<ResultFolder> sources) {
        List<String> conflicts = new ArrayList<>();
        List<String> otherOptions = new ArrayList<>();
        for (ResultFolder source : sources) {
            List<String> labs = source.labs();
            mergeRosterAndRules(source, target, otherOptions);
            for (String lab : labs) {
                mergeState(source, target, lab, otherOptions);
                target.addSubmissions(lab, source.submissionNames(lab), source.submissionFiles(lab));
                for (SubmissionResult result : source.results(lab)) {
                    Optional<SubmissionResult> existing = target.result(lab, result.submission());
                    if (existing.isEmpty() || existing.get().status() == Status.ERROR) {
                        target.copy(source, result);
                    } else if (!existing.get().hasSameOutcomeAs(result)) {
                        conflicts.add(lab + ": " + result.submission());
                    }
                }
            }
        }
        return new ResultMerge(missing(target), conflicts, otherOptions);
    }

    private static void mergeRosterAndRules(ResultFolder source, ResultFolder target, List<String> differences) {
        if (target.roster().isEmpty()) {
            source.roster().ifPresent(target::writeRoster);
        } else if (source.roster().isPresent() && !source.roster().equals(target.roster())) {
            differences.add(source.root() + " has another roster");
        }
        if (Files.isRegularFile(source.rulesFile())) {
            byte[] rules = FileAccess.readBytes(source.rulesFile());
            if (!Files.exists(target.rulesFile())) {
                FileAccess.write(target.rulesFile(), rules);
            } else if (!Arrays.equals(rules, FileAccess.readBytes(target.rulesFile()))) {
                differences.add(source.root() + " has another " + ResultFolder.RULES);
            }
        }
    }

    private static void mergeState(ResultFolder source, ResultFolder target, String lab, List<String> differences) {
        source.state(lab).ifPresent(state -> {
            LabState existing = target.state(lab).orElse(state);
            List<String> options = state.options().differencesTo(existing.options());
            if (!options.isEmpty()) {
                differences.add(source.root() + " has graded " + lab + " with " + String.join(" and ", options));
            }
            target.writeState(lab, state.updatedBy(existing));
        });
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
}
