// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.AssignmentFacts.UnownedFile;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.classroom.SubmissionResult.Status;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.DownloadContents;
import io.multiraft.grader.classroom.download.HandIn;
import io.multiraft.grader.classroom.download.Label;
import io.multiraft.grader.classroom.download.Origin;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.download.Repository;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.submission.RejectedSubmissionException;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.submission.StudentCode;
import io.multiraft.grader.submission.UploadDetails;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Adds a download, which may be {@link DownloadContents#NONE}, to the facts of a lab. An attempt that is known keeps its place, its time and its regrades; only its
 * owners are decided anew. Registering a download twice is the same as registering it once.
 */
public final class Registration {
    private final GradedAssignment lab;
    private final DownloadContents contents;
    private final LabOptions options;
    private final CodeGrader grader;
    private final Scope scope;
    private final Settings settings;
    private final List<Attempt> attempts;

    /** Those of the {@link #attempts} that this download contains. */
    private final Set<Attempt> present = Sets.newIdentityHashSet();

    /** The stored attempts that have a verdict on the code as it was handed in, by the hash of this code. */
    private final ListMultimap<String, Attempt> gradedByCode = ArrayListMultimap.create();

    private final Map<String, Student> students;
    private final Map<String, String> timesInRoster;
    private final boolean hasWorksheet;

    /** {@code lab} must have the roster with which {@code contents} was read. */
    public Registration(
            GradedAssignment lab, DownloadContents contents, LabOptions options, CodeGrader grader, Scope scope) {
        this.lab = lab;
        this.scope = scope;
        this.contents = contents;
        this.options = options;
        this.grader = grader;
        settings = options.settings(grader.version());
        attempts = new ArrayList<>(lab.facts().attempts());
        students = lab.roster().map(Roster::byKey).orElse(Map.of());
        timesInRoster = lab.facts().ownsRoster() ? lab.facts().roster().timesOfSubmission() : Map.of();
        hasWorksheet = lab.roster().flatMap(Roster::worksheet).isPresent();
        for (Attempt attempt : attempts) {
            attempt.graded()
                    .filter(revision -> revision.why() == null && lab.store().hasVerdict(revision))
                    .ifPresent(revision -> gradedByCode.put(revision.code(), attempt));
        }
    }

    /**
     * The {@code semester} with the download. Nothing is stored.
     *
     * @param downloadMillis the time of the download
     * @param concernsEverybody whether today's settings and grader also replace the stored results
     */
    public Semester result(Semester semester, long downloadMillis, boolean concernsEverybody) {
        contents.groups().forEach(this::add);
        Map<String, String> owned = contents.ownedFiles();
        List<Attempt> absent =
                attempts.stream().filter(attempt -> !present.contains(attempt)).toList();
        attempts.replaceAll(attempt ->
                present.contains(attempt) ? withTimeOfRoster(attempt, absent) : reconsidered(attempt, owned));
        if (concernsEverybody && contents.equals(DownloadContents.NONE)) {
            attempts.replaceAll(this::withTodaysRemarks);
        }
        // all code is tested, also if it is stored with a rejection
        attempts.replaceAll(attempt -> attempt.code() == null ? attempt : attempt.rejectedAs(null));
        attempts.replaceAll(attempt -> withSettings(attempt, concernsEverybody));
        renewRejections();
        AssignmentFacts old = lab.facts();
        boolean hasDownload = !contents.equals(DownloadContents.NONE);
        AssignmentFacts facts = new AssignmentFacts(
                options,
                old.roster(),
                old.ownsRoster(),
                attempts,
                AssignedFile.united(old.assignments(), contents.decided()),
                hasDownload ? strays() : old.strays(),
                Sets.union(old.hiddenTests(), grader.hiddenTests()),
                old.checksUploads(),
                old.choosesBest(),
                /* separatesLateWork= */ true,
                hasDownload ? imports(old.imports(), downloadMillis) : old.imports());
        return semester.with(lab.with(facts, contents.names()))
                .with(repositories(downloadMillis), Lists.transform(contents.decided(), AssignedFile::file));
    }

    private Map<Repository, Origin> repositories(long downloadMillis) {
        Map<Repository, Origin> seen = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        for (HandIn handIn : contents.handIns().filter(this::isDatedByGit).toList()) {
            String name = handIn.arrival().file();
            Origin origin = handIn.origin();
            if (names.add(name)) {
                seen.put(
                        Repository.of(
                                name,
                                contents.download(),
                                handIn.history(),
                                lab.name(),
                                origin.namedOwner(),
                                downloadMillis),
                        origin);
            }
        }
        return seen;
    }

    private Imports imports(Imports old, long downloadMillis) {
        // what the instructor imports now counts, even if its archive is older
        long newest = Math.max(downloadMillis, old == null ? 0 : old.lastMillis());
        Imports imports = new Imports(newest, new TreeMap<>(), new TreeMap<>());
        List<String> assigned = Lists.transform(contents.decided(), AssignedFile::file);
        for (DownloadContents.Group group : contents.groups()) {
            if (hasWorksheet && !Collections.disjoint(assigned, group.uploads())) {
                imports.confirmedTimes().putAll(Maps.filterKeys(timesInRoster, group.names()::contains));
            }
        }
        return Imports.united(old, imports);
    }

    /** Students can set the date of a commit, so a time in the roster comes first. */
    private boolean isDatedByGit(HandIn handIn) {
        return handIn.history() != null
                && (hasWorksheet
                        || !timesInRoster.containsKey(handIn.origin().owners().get(0)));
    }

    /** A new attempt is placed before the next one of its download, or else after all others. */
    private void add(DownloadContents.Group group) {
        attempts.removeIf(old -> old.isUnread()
                && !present.contains(old)
                && !Collections.disjoint(old.origin().owners(), group.names())
                && (old.rejection() == null
                        || group.uploads().containsAll(old.origin().files().keySet())));
        Attempt next = null;
        for (HandIn handIn : group.attempts().reversed()) {
            Attempt seen = attemptOf(handIn);
            List<Attempt> known = attempts.stream()
                    .filter(old -> old.isSameAs(seen)
                            && (!present.contains(old) || old.file().equals(seen.file())))
                    .toList();
            int place = known.isEmpty() || isRenewed(known.get(0), seen) ? -1 : placeOf(known);
            Attempt attempt = known.stream().reduce(seen, Registration::repeating);
            attempts.removeAll(known);
            if (place < 0) {
                attempt = attempt.with(seen.origin());
                place = next == null || !attempts.contains(next) ? attempts.size() : attempts.indexOf(next);
            }
            attempts.add(place, attempt);
            present.add(attempt);
            next = attempt;
        }
    }

    /**
     * The place of an attempt once its stored {@code copies} are removed. The {@link OldLayout} has one copy for each
     * member of a team, and the attempt must stay after the earlier attempts of each member.
     */
    private int placeOf(List<Attempt> copies) {
        int place = attempts.indexOf(copies.get(0));
        for (Attempt copy : copies) {
            List<Attempt> before = new ArrayList<>(attempts.subList(0, attempts.indexOf(copy)));
            before.removeAll(copies);
            if (before.stream().anyMatch(copy::sharesOwnerWith)) {
                place = before.size();
            }
        }
        return place;
    }

    /** Whether the instructor has just chosen the file, or the student has gone back to its earlier content. */
    private boolean isRenewed(Attempt old, Attempt seen) {
        if (seen.origin().ownership() == Ownership.INSTRUCTOR && old.origin().ownership() == Ownership.ROSTER) {
            return true;
        }
        return seen.time() == null
                && attempts.subList(attempts.indexOf(old) + 1, attempts.size()).stream()
                        .anyMatch(later -> later.origin().download().equals(contents.download())
                                && later.file().equals(seen.file())
                                && later.sharesOwnerWith(seen)
                                && !later.isSameAs(seen));
    }

    private static Attempt repeating(Attempt seen, Attempt old) {
        return new Attempt(
                seen.origin().repeating(old.origin()),
                seen.time() == null ? seen.arrival().at(old.time()) : seen.arrival(),
                rejectionOf(seen, old),
                old.revisions().size() >= seen.revisions().size() ? old.revisions() : seen.revisions());
    }

    /** An upload that is rejected again for the same reason keeps its maximum until {@link #renewRejections}. */
    private static SubmissionResult rejectionOf(Attempt seen, Attempt old) {
        boolean isSame = seen.rejection() != null
                && old.rejection() != null
                && Objects.equals(seen.rejection().reason(), old.rejection().reason());
        return isSame ? old.rejection() : seen.rejection();
    }

    private Attempt attemptOf(HandIn handIn) {
        Commit commit = handIn.origin().commit();
        UploadDetails arrival =
                commit != null && isDatedByGit(handIn) ? handIn.arrival().at(commit.time()) : handIn.arrival();
        if (handIn.code() == null) {
            Status status = handIn.failure() instanceof RejectedSubmissionException rejected
                    ? Status.valueOf(rejected.reason().name())
                    : Status.ERROR;
            return new Attempt(handIn.origin(), arrival, rejection(status, handIn.problem()), List.of());
        }
        Revision revision = Revision.of(handIn.code().hash(), settings, null);
        Attempt attempt = new Attempt(handIn.origin(), arrival, null, List.of(revision));
        return withStoredVerdict(attempt).orElse(attempt);
    }

    /**
     * Equal code has one result, whichever grader has made it. So handing in the same code again after an update changes no
     * grade. If there are several results, the student's own one stays.
     */
    private Optional<Attempt> withStoredVerdict(Attempt attempt) {
        List<Attempt> same = gradedByCode.get(attempt.code());
        return same.reversed().stream()
                .filter(other -> !Collections.disjoint(lab.membersOf(other), lab.membersOf(attempt)))
                .findFirst()
                .or(() -> same.stream()
                        .filter(other -> other.revisions().get(0).settings().hasOptionsOf(settings))
                        .findFirst())
                .map(other -> attempt.with(other.revisions()));
    }

    private SubmissionResult rejection(Status status, Text reason) {
        return SubmissionResult.withoutPoints(lab.name(), status, reason, grader.maxPoints(), null, settings, null);
    }

    /** A roster has the time of one upload of each student. If another upload has it, the roster is not up to date. */
    private Attempt withTimeOfRoster(Attempt attempt, List<Attempt> absent) {
        String owner = attempt.origin().owners().get(0);
        String time = timesInRoster.get(owner);
        if (time == null
                || attempt.time() != null
                || absent.stream().anyMatch(other -> time.equals(other.time()) && other.sharesOwnerWith(attempt))) {
            return attempt;
        }
        boolean isDescribed = !hasWorksheet
                || (attempt.origin().team() == null
                        ? attempt.label().isOfParticipant(students.get(owner))
                        : attempt.label().platform() == Label.Platform.MOODLE);
        return isDescribed ? attempt.with(attempt.arrival().at(time)) : attempt;
    }

    /** Decides about a stored attempt that this download does not yield, although it may have its files. */
    private Attempt reconsidered(Attempt attempt, Map<String, String> owned) {
        Origin origin = attempt.origin();
        if (origin.owners().isEmpty() || attempt.isAssignedOutside(contents.download())) {
            return attempt;
        }
        List<DownloadContents.UnownedFile> strays = contents.strays().stream()
                .filter(stray -> stray.fingerprint().equals(origin.files().get(stray.name()))
                        || (stray.isLeftOut() && stray.name().equals(attempt.file()) && lab.isFromRepository(attempt)))
                .toList();
        boolean wasRemoved = students.isEmpty() && !lab.submissions().containsAll(origin.owners());
        if (wasRemoved || strays.stream().anyMatch(DownloadContents.UnownedFile::isLeftOut)) {
            return attempt.with(origin.ownedBy(Ownership.INSTRUCTOR, List.of()));
        } else if (origin.owners().stream().noneMatch(students::containsKey)) {
            return origin.ownership() == Ownership.NAME && !students.isEmpty() ? adopted(attempt) : attempt;
        }
        boolean isNobodysNow = !strays.isEmpty() && origin.ownership() == Ownership.ROSTER;
        boolean isReassigned = origin.commit() == null
                ? owned.entrySet().containsAll(origin.files().entrySet())
                : contents.handIns()
                        .anyMatch(handIn -> handIn.arrival().file().equals(attempt.file())
                                && !handIn.origin().owners().equals(origin.owners()));
        return isNobodysNow || isReassigned ? attempt.with(origin.ownedBy(origin.ownership(), List.of())) : attempt;
    }

    /** What was graded before there was a roster goes to those who own a file of its name now. */
    private Attempt adopted(Attempt attempt) {
        String part = "/" + attempt.file() + "/";
        List<List<String>> owners = contents.groups().stream()
                .filter(group -> group.uploads().stream().anyMatch(upload -> ("/" + upload + "/").contains(part)))
                .map(DownloadContents.Group::names)
                .toList();
        List<String> names = owners.size() == 1 ? owners.get(0) : List.of();
        return owners.isEmpty() ? attempt : attempt.with(attempt.origin().ownedBy(Ownership.NAME, names));
    }

    /** Some remarks depend on the course, for example that a step does not count. Reading a download also renews them. */
    private Attempt withTodaysRemarks(Attempt attempt) {
        UploadDetails old = attempt.arrival();
        boolean hasOnlyWords = old.remarkTexts().size() < old.remarks().size();
        if (attempt.code() == null || hasOnlyWords) {
            return attempt;
        }
        StudentCode code = new StudentCode(lab.store().code(attempt.code()), List.of());
        if (code.files().isEmpty()) {
            return attempt;
        }
        List<Text> remarks = scope.renewed(old.translatableRemarks(), code);
        return attempt.with(UploadDetails.of(old.file(), old.time(), old.markedLate(), old.team(), remarks));
    }

    /** Today's settings and grader apply to what has no result. They replace a result only if the instructor asks for it. */
    private Attempt withSettings(Attempt attempt, boolean concernsEverybody) {
        Revision revision = attempt.graded().orElse(null);
        if (revision == null) {
            return attempt;
        } else if (concernsEverybody) {
            return attempt.with(settings);
        } else if (lab.store().hasVerdict(revision)) {
            return attempt;
        } else if (revision.why() != null) { // a regrade may have options of its own
            return attempt.with(revision.settings().withGrader(settings.grader()));
        }
        return withStoredVerdict(attempt).orElse(attempt.with(settings));
    }

    /** Gives rejections today's maximum once all graded results have it, because the table uses the highest maximum. */
    private void renewRejections() {
        boolean hasOtherMaximum = attempts.stream()
                .flatMap(attempt -> attempt.graded().flatMap(lab.store()::result).stream())
                .anyMatch(result -> result.max() != grader.maxPoints());
        if (hasOtherMaximum) {
            return;
        }
        attempts.replaceAll(attempt -> {
            SubmissionResult old = attempt.rejection();
            return old == null || old.max() == grader.maxPoints()
                    ? attempt
                    : attempt.rejectedAs(rejection(old.status(), old.translatableReason()));
        });
    }

    /** The files without an owner: those of this download, and those of others that it does not have. */
    private List<UnownedFile> strays() {
        Map<String, String> seen = contents.allFiles();
        List<UnownedFile> strays = new ArrayList<>(lab.facts().strays());
        strays.removeIf(old -> AssignedFile.isSamePath(old.download(), contents.download())
                || (seen.containsKey(old.name())
                        && List.of("", seen.get(old.name())).contains(old.fingerprint())));
        contents.strays().stream()
                .filter(DownloadContents.UnownedFile::needsAttention)
                .forEach(stray -> strays.add(new UnownedFile(contents.download(), stray.name(), stray.fingerprint())));
        return strays;
    }
}
