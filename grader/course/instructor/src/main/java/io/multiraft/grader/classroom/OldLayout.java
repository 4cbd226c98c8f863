// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Multisets;
import io.multiraft.grader.classroom.AssignmentFacts.UnownedFile;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.Label;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.UploadDetails;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Recovers the facts of a lab from a folder without {@code facts.json}. This format has one result for each student, in
 * the files that are now the {@link WorkingCopies}, and one roster for all labs.
 */
final class OldLayout {
    /** The file {@code state.json}, with owners by the name of a file, and strays by that of a download. */
    record State(
            LabOptions options,
            Map<String, String> assigned,
            Map<String, List<String>> strays,
            Set<String> hiddenTests) {}

    private final ResultFolder folder;
    private final String lab;
    private final WorkingCopies copies;
    private final CodeAndResults store;
    private final Map<String, String> files;
    private final SortedMap<String, Optional<SubmissionResult>> results = new TreeMap<>();
    private final State state;

    OldLayout(ResultFolder folder, String lab) {
        this.folder = folder;
        this.lab = lab;
        copies = folder.copies(lab);
        store = new CodeAndResults(copies.folder());
        files = folder.classList(lab).files();
        folder.classList(lab).submissions().forEach(name -> results.put(name, copies.result(name)));
        if (folder.roster().isEmpty()) { // a result also counted if only the list of another lab had its name
            folder.labs().stream()
                    .flatMap(other -> folder.classList(other).submissions().stream())
                    .filter(name ->
                            !results.containsKey(name) && copies.result(name).isPresent())
                    .forEach(name -> results.put(name, copies.result(name)));
        }
        state = JsonFiles.read(copies.folder().resolve("state.json"), State.class)
                .orElseGet(() -> new State(mostFrequentOptions(), Map.of(), Map.of(), Set.of()));
    }

    /** Reads the lab without changing its folder. */
    GradedAssignment read() {
        List<Attempt> attempts = results.keySet().stream()
                .flatMap(name -> attemptsOf(name).stream())
                .toList();
        List<UnownedFile> strays = new ArrayList<>();
        state.strays()
                .forEach((download, names) -> names.forEach(name -> strays.add(new UnownedFile(download, name, ""))));
        strays.removeIf(stray -> state.assigned().containsKey(stray.name()));
        // the newest of the rosters that fit the results best
        Optional<Roster> roster = Stream.concat(folder.roster().stream(), folder.replacedRosters().reversed().stream())
                .min(Comparator.comparing(each -> otherTeams(each) + otherParticipants(each)));
        AssignmentFacts facts = new AssignmentFacts(
                state.options(),
                roster.orElse(null),
                roster.filter(each -> otherParticipants(each) == 0).isPresent(),
                attempts,
                assignments(attempts),
                strays,
                state.hiddenTests(),
                /* checksUploads= */ false,
                /* choosesBest= */ false,
                /* separatesLateWork= */ false,
                /* imports= */ null);
        return new GradedAssignment(lab, facts, store, List.of(), name -> false);
    }

    /** Fills the {@link CodeAndResults}, and returns the facts to store. No existing file changes, so it can be repeated. */
    GradedAssignment migrate() {
        GradedAssignment record = read();
        new CodeAndResults(copies.folder()).addAll(store, record.facts());
        for (Attempt attempt : record.facts().attempts()) {
            copies.markAsCopyOf(attempt, attempt.origin().owners().get(0));
        }
        return record;
    }

    private Stream<SubmissionResult> allResults() {
        return results.values().stream().flatMap(Optional::stream);
    }

    /** Without {@code state.json}, only the results tell the options. */
    private LabOptions mostFrequentOptions() {
        LabOptions usual = LabOptions.defaults(LabDescription.named(lab).classSchedules());
        List<LabOptions> all = allResults()
                .map(result -> Iterables.getLast(result.earlier(), result).settings())
                .filter(Objects::nonNull)
                .map(usual::with)
                .toList();
        return Iterables.getFirst(Multisets.copyHighestCountFirst(ImmutableMultiset.copyOf(all)), usual);
    }

    private long otherTeams(Roster roster) {
        Map<String, List<Student>> members = roster.teams();
        Map<String, String> teams =
                Maps.filterValues(roster.teamsByKey(), team -> members.get(team).size() > 1);
        return allResults()
                .filter(result -> !Objects.equals(arrival(result).team(), teams.get(result.submission())))
                .count();
    }

    private long otherParticipants(Roster roster) {
        Map<String, Student> students = roster.worksheet().isPresent() ? roster.byKey() : Map.of();
        return allResults()
                .filter(result -> students.containsKey(result.submission())
                        && result.team().isEmpty())
                .filter(result -> {
                    Label label = Label.inPath(arrival(result).file());
                    return label.platform() == Label.Platform.MOODLE
                            && !label.isOfParticipant(students.get(result.submission()));
                })
                .count();
    }

    /** A replaced result is an earlier attempt, unless it may have been replaced because it was somebody else's. */
    private List<Attempt> attemptsOf(String name) {
        SubmissionResult current = results.get(name).orElse(null);
        if (current == null) {
            return List.of(new Attempt(origin(name, arrival(name), null), arrival(name), null, List.of()));
        }
        Map<String, Attempt> byCode = new LinkedHashMap<>();
        int number = 0;
        for (SubmissionResult old : copies.replaced(name)) {
            Path sources = copies.replacedFolder(name).resolve(Integer.toString(++number));
            if (old.code() != null
                    && current.code() != null
                    && !isAssigned(old)
                    && !isAssigned(current)
                    && Objects.equals(arrival(old).team(), arrival(current).team())) {
                byCode.put(old.code(), attempt(name, old, sources));
            }
        }
        byCode.remove(current.code());
        byCode.put(current.code(), attempt(name, current, copies.sources(name)));
        return List.copyOf(byCode.values());
    }

    private boolean isAssigned(SubmissionResult result) {
        return state.assigned().keySet().stream().anyMatch(arrival(result).file()::contains);
    }

    /** A regrade kept the hash of the code that was handed in, but only the corrected files. */
    private Attempt attempt(String name, SubmissionResult result, Path sources) {
        List<SubmissionResult> history = new ArrayList<>(result.earlier().reversed());
        history.add(result);
        List<Revision> revisions = new ArrayList<>();
        for (SubmissionResult each : result.code() == null ? List.<SubmissionResult>of() : history) {
            String code = revisions.isEmpty() ? result.code() : StudentCode.hash(CodeAndResults.codeIn(sources));
            // equal code could have different results, so each keeps its own
            Revision revision = new Revision(
                    code,
                    each.settings(),
                    each.regradeReason(),
                    Revision.nameOf(code + Json.toSingleLine(each.anonymous())));
            revisions.add(
                    each.status() == Status.CHANGED_GIVEN_CODE ? Revision.of(code, each.settings(), null) : revision);
            store.addOld(revision, each.anonymous(), sources);
        }
        boolean isRejected = result.code() == null || history.get(0).status() == Status.CHANGED_GIVEN_CODE;
        return new Attempt(
                origin(name, arrival(result), result.code()),
                arrival(result),
                isRejected ? history.get(0).anonymous() : null,
                revisions);
    }

    private static Origin origin(String name, UploadDetails arrival, String code) {
        Map<String, String> files = Map.of(arrival.file(), Objects.toString(code, ""));
        return new Origin("", files, Ownership.NAME, List.of(name), null, null, null, 0, null);
    }

    private UploadDetails arrival(SubmissionResult result) {
        return result.arrival() == null ? arrival(result.submission()) : result.arrival();
    }

    private UploadDetails arrival(String name) {
        return UploadDetails.of(files.getOrDefault(name, name), null, false, null, List.of());
    }

    /** An assignment is tied to the code that was graded for it, or else to the downloads that were known. */
    private List<AssignedFile> assignments(List<Attempt> attempts) {
        List<AssignedFile> all = new ArrayList<>();
        state.assigned().forEach((file, who) -> {
            List<String> graded = attempts.stream()
                    .filter(attempt -> attempt.code() != null && AssignedFile.isSamePath(file, attempt.file()))
                    .map(Attempt::code)
                    .distinct()
                    .toList();
            if (graded.isEmpty()) {
                state.strays().keySet().forEach(download -> all.add(new AssignedFile(download, file, null, who)));
            } else if (graded.size() == 1) { // otherwise, only the last of several decisions is known
                all.add(new AssignedFile("", file, graded.get(0), who));
            }
        });
        return all;
    }
}
