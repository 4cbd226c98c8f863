// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Unites the facts of several folders. Where they contradict each other, those of the target stay. */
public final class ResultMerge {
    private final ResultFolder target;
    private final Set<String> conflicts = new TreeSet<>();
    private final List<String> otherOptions = new ArrayList<>();

    /** Use it within {@link ResultFolder#update} of {@code target}. */
    public ResultMerge(ResultFolder target) {
        this.target = target;
    }

    /** The submissions about which the folders disagree, for example {@code lab1: alice}. */
    public Set<String> conflicts() {
        return conflicts;
    }

    /** What differs between folders that should have been graded alike, one line each. */
    public List<String> otherOptions() {
        return otherOptions;
    }

    /** The facts {@code stored} together with {@code theirs} from {@code source}. Only code and results are copied yet. */
    public Semester united(Semester stored, ResultFolder source, Semester theirs) {
        Semester ours = stored.order().containsAll(theirs.order()) ? stored : stored.inOrder(theirs.order());
        boolean hasLaterLab = ours.labs().isEmpty()
                || ours.isBefore(ours.labs().lastKey(), theirs.labs().lastKey());
        Optional<Roster> roster = theirs.roster()
                .map(other -> ours.roster()
                        .map(own -> hasLaterLab ? other.including(own) : own)
                        .orElse(other))
                .or(ours::roster);
        Semester all = new Semester(roster, ours.labs(), ours.order());
        for (GradedAssignment lab : theirs.labs().values()) {
            GradedAssignment own =
                    target.labOrNew(ours, lab.name(), lab.facts().options().schedules());
            List<Attempt> attempts = lab.facts().attempts().stream()
                    .filter(attempt -> attempt.origin().owners().isEmpty()
                            || !Collections.disjoint(lab.membersOf(attempt), lab.submissions()))
                    .toList();
            target.createFolderOf(lab.name());
            own.store().addAll(lab.store(), lab.facts().attempts());
            if (ours.labs().containsKey(lab.name())) {
                compareOptions(source, own, lab);
                all = all.with(own.with(united(own.facts(), lab.facts(), united(own, lab.store(), attempts))));
            } else {
                all = all.with(lab.in(own.store()));
            }
        }
        return all;
    }

    /** Stores the {@link #united} facts, and the rules, the hunts and the records of the {@code sources}. */
    public void store(Semester united, Map<ResultFolder, Semester> sources) {
        target.writeOrder(united);
        united.roster().ifPresent(target::writeRoster);
        sources.forEach((source, theirs) -> {
            addRules(source);
            for (GradedAssignment lab : theirs.labs().values()) {
                addHunts(lab, united.lab(lab.name()));
                addRecords(lab, united.lab(lab.name()));
                target.write(united.lab(lab.name()));
            }
        });
    }

    /** Copies the files that say what was returned, unless the target has its own. */
    private static void addRecords(GradedAssignment source, GradedAssignment own) {
        SortedMap<String, byte[]> records = FileAccess.readAll(source.store().recordFolder());
        records.keySet()
                .removeIf(name -> Files.exists(own.store().recordFolder().resolve(name)));
        FileAccess.writeAll(own.store().recordFolder(), records);
    }

    /** Copies the keys, from which {@code class hunt} restores the folders, and each sheet that the target lacks. */
    private static void addHunts(GradedAssignment source, GradedAssignment own) {
        Path folder = own.store().huntFolder();
        Path keys = new MeetingKeys(own).folder();
        SortedMap<String, byte[]> theirKeys = FileAccess.readAll(new MeetingKeys(source).folder());
        theirKeys.keySet().removeIf(name -> Files.exists(keys.resolve(name)));
        FileAccess.writeAll(keys, theirKeys);
        for (Path sheet : source.marks().files()) {
            byte[] content = FileAccess.readBytes(sheet);
            String name = sheet.getFileName().toString();
            Path place = folder.resolve(source.store().huntFolder().relativize(sheet));
            while (Files.exists(place.resolveSibling(name))
                    && !Arrays.equals(content, FileAccess.readBytes(place.resolveSibling(name)))) {
                name = name.replaceFirst("(?=\\.)|$", "_");
            }
            FileAccess.write(place.resolveSibling(name), content);
        }
    }

    private void addRules(ResultFolder source) {
        if (Files.isRegularFile(source.rulesFile())) {
            byte[] rules = FileAccess.readBytes(source.rulesFile());
            if (!Files.exists(target.rulesFile())) {
                FileAccess.write(target.rulesFile(), rules);
            } else if (!Arrays.equals(rules, FileAccess.readBytes(target.rulesFile()))) {
                otherOptions.add(source.root() + " has another " + ResultFolder.RULES);
            }
        }
    }

    private void compareOptions(ResultFolder source, GradedAssignment ours, GradedAssignment theirs) {
        List<String> options =
                theirs.facts().options().differencesTo(ours.facts().options());
        if (!options.isEmpty()) {
            otherOptions.add(source.root() + " has graded " + ours.name() + " with " + String.join(" and ", options));
        }
        if (ours.roster().isPresent()
                && theirs.roster().isPresent()
                && !ours.roster().equals(theirs.roster())) {
            otherOptions.add(source.root() + " has another roster for " + ours.name());
        }
    }

    private static AssignmentFacts united(AssignmentFacts ours, AssignmentFacts theirs, List<Attempt> attempts) {
        AssignmentFacts withRoster = ours.roster() == null ? theirs : ours;
        List<AssignedFile> assignments = Stream.concat(
                        theirs.assignments().stream()
                                .filter(each -> !ours.assignments().contains(each)),
                        ours.assignments().stream())
                .toList();
        List<AssignmentFacts.UnownedFile> strays = Stream.concat(ours.strays().stream(), theirs.strays().stream())
                .distinct()
                .filter(stray -> assignments.stream()
                        .noneMatch(each -> each.file().equals(stray.name())
                                && stray.fingerprint().equals(each.fingerprint())))
                .toList();
        return new AssignmentFacts(
                ours.options(),
                withRoster.roster(),
                withRoster.ownsRoster(),
                attempts,
                assignments,
                strays,
                Sets.union(ours.hiddenTests(), theirs.hiddenTests()),
                ours.checksUploads(),
                ours.choosesBest(),
                Imports.united(theirs.imports(), ours.imports()));
    }

    private List<Attempt> united(GradedAssignment lab, CodeAndResults source, List<Attempt> theirs) {
        List<Attempt> all = new ArrayList<>(lab.facts().attempts());
        List<Attempt> onlyOurs = all.stream()
                .filter(own -> theirs.stream().noneMatch(own::isSameAs))
                .toList();
        for (int i = 0; i < theirs.size(); i++) {
            Attempt attempt = theirs.get(i);
            int known = Iterables.indexOf(all, own -> own.isSameAs(attempt));
            if (known >= 0) {
                all.set(known, united(lab, source, all.get(known), attempt));
                continue;
            }
            List<Attempt> later = theirs.subList(i + 1, theirs.size()).stream()
                    .filter(attempt::sharesOwnerWith)
                    .toList();
            int place = Iterables.indexOf(all, own -> later.stream().anyMatch(own::isSameAs));
            Optional<Attempt> rival =
                    onlyOurs.stream().filter(own -> areUnordered(own, attempt)).findFirst();
            if (place < 0 && rival.isPresent()) {
                addConflict(lab, attempt);
                place = all.indexOf(rival.get());
            }
            all.add(place < 0 ? all.size() : place, attempt);
        }
        // one folder may have read what the other has only listed
        return all.stream()
                .filter(attempt -> !attempt.isUnread()
                        || all.stream()
                                .noneMatch(other -> !other.isUnread()
                                        && other.sharesOwnerWith(attempt)
                                        && other.arrival()
                                                .file()
                                                .equals(attempt.arrival().file())))
                .toList();
    }

    private static boolean areUnordered(Attempt first, Attempt second) {
        return first.sharesOwnerWith(second)
                && first.code() != null
                && second.code() != null
                && !first.code().equals(second.code())
                && !AttemptOrder.isKnown(first, second)
                && !AttemptOrder.hasOlderFiles(first, second)
                && !AttemptOrder.hasOlderFiles(second, first);
    }

    /** The instructor's decisions in either folder count: an owner, and regrades. */
    private Attempt united(GradedAssignment lab, CodeAndResults source, Attempt ours, Attempt theirs) {
        if (ours.isUnread()) {
            return theirs;
        }
        boolean isDecidedThere = theirs.origin().ownership() == Ownership.INSTRUCTOR
                && ours.origin().ownership() != Ownership.INSTRUCTOR;
        return new Attempt(
                isDecidedThere ? theirs.origin() : ours.origin(),
                ours.arrival().time() == null
                        ? ours.arrival().at(theirs.arrival().time())
                        : ours.arrival(),
                theirs.code() != null && theirs.rejection() == null ? null : ours.rejection(),
                ours.code() == null ? List.of() : revisions(lab, source, ours, theirs));
    }

    private List<Revision> revisions(GradedAssignment lab, CodeAndResults source, Attempt ours, Attempt theirs) {
        int common = Math.min(ours.revisions().size(), theirs.revisions().size());
        Revision own = ours.revisions().get(common - 1);
        Revision other = theirs.revisions().get(common - 1);
        if (!own.code().equals(other.code())) {
            addConflict(lab, ours);
        } else if (theirs.revisions().size() > common) {
            return (own.settings().equals(other.settings()) ? theirs : theirs.with(own.settings())).revisions();
        } else if (ours.revisions().size() == common && source.hasVerdict(other)) {
            if (!lab.store().hasVerdict(own)) { // each machine may have built its own grader
                return (other.settings().withGrader(own.settings().grader()).equals(own.settings()) ? theirs : ours)
                        .revisions();
            } else if (lab.store().result(own).orElseThrow().score()
                    != source.result(other).orElseThrow().score()) {
                addConflict(lab, ours);
            }
        }
        return ours.revisions();
    }

    private void addConflict(GradedAssignment lab, Attempt attempt) {
        lab.membersOf(attempt).forEach(name -> conflicts.add(lab.name() + ": " + name));
    }
}
