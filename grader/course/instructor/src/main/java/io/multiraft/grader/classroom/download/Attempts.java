// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.google.common.collect.Maps;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.GitClone;
import io.multiraft.grader.submission.RejectedSubmissionException;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.Skeletons;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.Submission;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Turns the uploads of a student or team in one download into attempts. Java files that were uploaded one by one form
 * one attempt. An attempt that lacks a package takes it from the attempts before it.
 */
final class Attempts {
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /**
     * What Git says about an upload.
     *
     * @param repository null if there is no history
     * @param commit null if the code is not that of a commit
     * @param remarks what to say about it, for example why it gives no time
     */
    private record History(GitClone repository, Commit commit, List<Text> remarks) {}

    /** Uploads that were handed in together. */
    private record Batch(List<Upload> uploads, UploadReader.Content content) {
        Upload last() {
            return uploads.getLast();
        }

        String name() {
            return UntrustedText.printable(
                    last().name() + (uploads.size() == 1 ? "" : " and " + (uploads.size() - 1) + " more files"));
        }

        StudentCode code() {
            return content.code();
        }
    }

    private final UploadReader reader;
    private final Optional<StudentIndex> index;
    private final Scope scope;
    private final AssignmentNames assignmentNames;

    /** Without an {@code index}, the label of an upload has the name of its submission. */
    Attempts(UploadReader reader, Optional<StudentIndex> index) {
        this.reader = reader;
        this.index = index;
        this.scope = reader.scope();
        this.assignmentNames = new AssignmentNames(scope);
    }

    /** The attempts in {@code uploads}, the oldest first. There is at least one of each. */
    List<HandIn> in(List<Upload> uploads) {
        List<Upload> code =
                new ArrayList<>(uploads.stream().filter(Upload::mayContainCode).toList());
        if (!code.stream().allMatch(Upload::isOnlineText)) {
            code.removeIf(upload ->
                    upload.isOnlineText() && reader.read(List.of(upload)).code() == null);
        }
        List<List<Upload>> groups = new ArrayList<>();
        for (Upload upload : code.isEmpty()
                ? List.of(uploads.stream().filter(Upload::isLink).findFirst().orElse(uploads.getLast()))
                : code.stream().sorted(oldestFirst(code)).toList()) {
            if (groups.isEmpty() || !areOneAttempt(groups.getLast().get(0), upload)) {
                groups.add(new ArrayList<>());
            }
            groups.getLast().add(upload);
        }
        List<Batch> batches = groups.stream()
                .map(group -> new Batch(group, reader.read(group)))
                .toList();
        return IntStream.rangeClosed(1, batches.size())
                .mapToObj(count -> lastOf(batches.subList(0, count)))
                .toList();
    }

    private static boolean areOneAttempt(Upload first, Upload next) {
        return first.isLooseFile()
                && next.isLooseFile()
                && first.label().isLate() == next.label().isLate()
                && Objects.equals(first.label().time(), next.label().time());
    }

    /** By what the platform says; or else by the age of the files; or else by name, with "v10" after "v9". */
    private static Comparator<Upload> oldestFirst(List<Upload> all) {
        Comparator<Upload> byName = Comparator.comparing(upload -> NUMBER.matcher(
                        upload.name().replaceFirst("(\\.tar)?\\.\\w+$", ""))
                .replaceAll(number -> "0".repeat(Math.max(0, 20 - number.group().length())) + number.group()));
        if (all.stream().allMatch(upload -> upload.label().time() != null)) {
            return Comparator.comparing(Upload::label, Comparator.comparing(Label::time))
                    .thenComparing(byName);
        } else if (all.stream().allMatch(upload -> upload.label().sequence() != null)) {
            return Comparator.comparing(Upload::label, Comparator.comparing(Label::sequence))
                    .thenComparing(byName);
        }
        Function<Upload, Long> modified = Maps.toMap(
                all, upload -> upload.modifiedMillis().orElseGet(upload.path().toFile()::lastModified))::get;
        var times = all.stream().mapToLong(modified::apply).summaryStatistics();
        return times.getMax() - times.getMin() < Origin.MIN_AGE_DIFFERENCE_MILLIS
                ? byName
                : Comparator.comparing(modified).thenComparing(byName);
    }

    private HandIn lastOf(List<Batch> batches) {
        Batch last = batches.getLast();
        Optional<String> namedFor = assignmentNames.of(last.last(), last.code());
        History history = historyOf(last);
        Set<Batch> used = new HashSet<>();
        SortedMap<String, byte[]> files = new TreeMap<>();
        StudentCode.labsUpTo(scope.lastLab()).forEach(each -> addPackage(each, batches, files, used));
        // answers that were uploaded beside the code belong to it
        batches.stream()
                .filter(batch -> batch.code() != null && scope.hasAnswer(batch.code()))
                .filter(batch -> batch.last().isLooseFile()
                        || batch.code().answers().size() == batch.code().files().size())
                .forEach(used::add);
        boolean isHandedOut = history.commit() != null && last.code() != null && scope.isHandedOut(last.code());
        if (isHandedOut
                || !used.contains(last)
                || used.stream().map(Batch::code).noneMatch(scope::accepts)) {
            Throwable failure = isHandedOut
                    ? RejectedSubmissionException.handedOut()
                    : last.code() == null ? last.content().failure() : scope.rejection();
            List<Batch> alone = List.of(last);
            return new HandIn(
                    origin(alone, history),
                    arrival(alone, isHandedOut ? history.remarks() : List.of()),
                    null,
                    failure,
                    namedFor,
                    history.repository());
        }
        List<Batch> parts = batches.stream().filter(used::contains).toList();
        parts.forEach(part -> files.putAll(part.code().answers()));
        Set<Text> aboutParts = new LinkedHashSet<>();
        parts.forEach(part -> aboutParts.addAll(remarks(part)));
        StudentCode code = new StudentCode(files, List.copyOf(aboutParts));
        List<Text> remarks = new ArrayList<>(aboutParts);
        remarks.addAll(scope.remarks(code));
        remarks.addAll(history.remarks());
        batches.stream()
                .filter(batch ->
                        !used.contains(batch) && Submission.isRun(batch.last().name()))
                .forEach(batch -> remarks.add(Text.of("feedback.run-not-used", batch.name())));
        return new HandIn(origin(parts, history), arrival(parts, remarks), code, null, namedFor, history.repository());
    }

    private History historyOf(Batch batch) {
        try {
            GitClone clone = batch.last().history().orElse(null);
            if (clone == null || batch.code() == null) {
                return new History(clone, clone == null ? null : clone.checkedOut(), List.of());
            }
            Commit commit = clone.commitOf(batch.code(), scope).orElse(null);
            return new History(
                    clone, commit, commit == null ? List.of(Text.of("feedback.not-committed")) : clone.remarks());
        } catch (RejectedSubmissionException e) {
            return new History(null, null, List.of(Text.of("feedback.no-commit-time", e.text())));
        }
    }

    /** Single files that are not a whole package replace their namesakes in the attempt before. */
    private void addPackage(String packageLab, List<Batch> batches, Map<String, byte[]> files, Set<Batch> used) {
        for (Batch batch : batches.reversed()) {
            if (batch.code() != null && batch.code().has(packageLab)) {
                int before = files.size();
                batch.code().filesOf(packageLab).forEach(files::putIfAbsent);
                if (files.size() > before) {
                    used.add(batch);
                }
                if (!batch.last().isLooseFile()
                        || new Skeletons(scope.home()).hasAllFiles(packageLab, files.keySet())) {
                    return;
                }
            }
        }
    }

    private List<Text> remarks(Batch batch) {
        List<Text> remarks = new ArrayList<>();
        Upload last = batch.last();
        int graded = batch.code().files().size();
        int uploaded = batch.uploads().size();
        if (last.isLooseFile() && uploaded > graded) {
            remarks.add(Text.of("feedback.some-files-graded", graded, uploaded));
        }
        uncertaintiesOf(last).forEach(each -> remarks.add(Text.of(each.remarkKey(), batch.name())));
        remarks.addAll(batch.code().remarks());
        return remarks;
    }

    private SortedSet<Uncertainty> uncertaintiesOf(Upload upload) {
        SortedSet<Uncertainty> all = new TreeSet<>();
        if (!upload.match().isCertain()) {
            all.add(Uncertainty.OWNER);
        }
        List<Student> owners = upload.match().students();
        if (owners.size() == 1
                && !upload.isAssigned()
                && upload.label().namesGroupOf(owners.get(0))
                && index.orElseThrow().teamOf(owners.get(0)).isEmpty()) {
            all.add(Uncertainty.TEAM);
        }
        return all;
    }

    private UploadDetails arrival(List<Batch> parts, List<Text> remarks) {
        Upload last = parts.getLast().last();
        // without a roster, the exact name leads to the same submission next time
        String name =
                index.isEmpty() ? last.name() : parts.stream().map(Batch::name).collect(Collectors.joining(" with "));
        return UploadDetails.of(name, last.label().time(), last.label().isLate(), null, remarks);
    }

    private Origin origin(List<Batch> parts, History history) {
        Map<String, String> files = new LinkedHashMap<>();
        parts.forEach(part -> part.uploads().forEach(upload -> files.put(upload.name(), reader.fingerprint(upload))));
        Upload last = parts.getLast().last();
        SortedSet<Uncertainty> uncertainties = new TreeSet<>();
        parts.forEach(part -> uncertainties.addAll(uncertaintiesOf(part.last())));
        List<Student> owners = last.match().students();
        Ownership byRoster = last.isAssigned() ? Ownership.INSTRUCTOR : Ownership.ROSTER;
        String who = last.label().who();
        return new Origin(
                reader.download(),
                files,
                index.isEmpty() ? Ownership.NAME : byRoster,
                index.isEmpty()
                        ? List.of(who)
                        : owners.stream().map(Student::key).toList(),
                index.flatMap(each ->
                                each.teamIn(who).filter(team -> each.named(team).equals(owners)))
                        .orElse(null),
                last.isAssigned() ? null : last.modifiedMillis().orElse(null),
                history.commit(),
                reader.time().toEpochMilli(),
                uncertainties);
    }
}
