// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies of what counts for each student in a lab, for people and scripts. No grade is computed from them.
 *
 * <pre>
 * results/NAME.json      a {@link SubmissionResult}; missing while the code has no verdict
 * sources/NAME/          the code, as a repository, which an instructor corrects for a regrade
 * copied/NAME.json       the hash that this code had before such a correction
 * replaced/NAME/1.json   a result that no longer counts; the folder 1 beside it has its code
 * </pre>
 */
public record WorkingCopies(Path folder) {
    private static final String JSON = ".json";

    /** The result of {@code submission} after the last command. */
    public Optional<SubmissionResult> result(String submission) {
        return JsonFiles.read(resultFile(submission), SubmissionResult.class);
    }

    /** The results of {@code submission} that no longer count, the oldest first. */
    public List<SubmissionResult> replaced(String submission) {
        return JsonFiles.numbered(replacedFolder(submission), SubmissionResult.class);
    }

    /** Tells a student how many tests that {@code result} has not passed had passed with another version of the grader, if any. */
    public Optional<Text> noteOnUpdate(SubmissionResult result) {
        Set<String> passedBefore = Stream.concat(result.earlier().stream(), replaced(result.submission()).stream())
                .filter(old -> result.status() == Status.GRADED && Objects.equals(result.code(), old.code()))
                .filter(old -> old.report() != null
                        && old.isOfAnotherGrader(result.settings().grader()))
                .flatMap(SubmissionResult::tests)
                .filter(test -> test.status() == GradeReport.Status.PASSED)
                .map(GradeReport.Test::name)
                .collect(Collectors.toSet());
        long count = result.tests()
                .filter(test -> test.status() != GradeReport.Status.PASSED && passedBefore.contains(test.name()))
                .count();
        return count == 0 ? Optional.empty() : Optional.of(Text.of("feedback.passed-with-other-grader", count));
    }

    /** The folder with the code of {@code submission}. */
    public Path sources(String submission) {
        return folder.resolve("sources").resolve(submission);
    }

    /** The code in {@link #sources}, if the instructor has changed it. */
    public Optional<SortedMap<String, byte[]>> correction(String submission) {
        return Optional.of(CodeAndResults.codeIn(sources(submission)))
                .filter(code -> !code.isEmpty()
                        && !copied(submission).isEmpty()
                        && !StudentCode.hash(code).equals(copied(submission)));
    }

    /** Whether {@link #sources} was copied from the attempt that counts. Other rules can make another one count. */
    public boolean isCurrent(Choice choice) {
        return copied(choice.submission()).equals(codeOf(choice.attempt()));
    }

    /** Brings the copies of a whole lab up to date. */
    public void update(Map<String, Choice> choices) {
        choices.values().forEach(this::update);
        FileAccess.filesIn(folder.resolve("results")).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith(JSON) && !name.startsWith("."))
                .map(name -> name.substring(0, name.length() - JSON.length()))
                .filter(name -> !choices.containsKey(name))
                .forEach(this::retire);
    }

    /** Brings the copies of one student up to date. A correction stays until other code counts. */
    public void update(Choice choice) {
        CodeAndResults store = choice.lab().store();
        String name = choice.submission();
        Optional<SubmissionResult> result = choice.verdict();
        Optional<SubmissionResult> old = result(name).map(SubmissionResult::anonymous);
        boolean isKept = result.stream()
                .flatMap(each -> Stream.concat(Stream.of(each), each.earlier().stream()))
                .anyMatch(each -> old.equals(Optional.of(each.anonymous())));
        if (old.isPresent() && !isKept) {
            retire(name);
        }
        if (!isCurrent(choice) || !Files.exists(sources(name))) {
            correction(name).ifPresent(store::add);
            JsonFiles.write(copiedFile(name), ""); // half a copy must not pass for a correction
            FileAccess.deleteFolder(sources(name));
            if (choice.attempt().code() != null) {
                FileAccess.writeAll(sources(name), store.code(codeOf(choice.attempt())));
            }
            markAsCopyOf(choice.attempt(), name);
        }
        result.ifPresent(each -> JsonFiles.write(resultFile(name), each));
    }

    private void retire(String submission) {
        Path replaced = replacedFolder(submission);
        int number = JsonFiles.nextNumber(replaced);
        FileAccess.writeAll(replaced.resolve(Integer.toString(number)), FileAccess.readAll(sources(submission)));
        FileAccess.runUnchecked(() -> FileAccess.move(
                resultFile(submission), Files.createDirectories(replaced).resolve(number + JSON)));
    }

    void markAsCopyOf(Attempt attempt, String submission) {
        JsonFiles.write(copiedFile(submission), codeOf(attempt));
    }

    private static String codeOf(Attempt attempt) {
        return attempt.code() == null ? "" : attempt.revisions().getLast().code();
    }

    private String copied(String submission) {
        return JsonFiles.read(copiedFile(submission), String.class).orElse("");
    }

    private Path copiedFile(String submission) {
        return folder.resolve("copied").resolve(submission + JSON);
    }

    private Path resultFile(String submission) {
        return folder.resolve("results").resolve(submission + JSON);
    }

    Path replacedFolder(String submission) {
        return folder.resolve("replaced").resolve(submission);
    }
}
