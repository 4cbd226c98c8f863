// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.download.AssignedFile;
import io.multiraft.grader.classroom.download.Origin.Ownership;
import io.multiraft.grader.classroom.download.Repositories;
import io.multiraft.grader.classroom.download.Repository;
import io.multiraft.grader.classroom.roster.MarkSheets;
import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Unites the facts of several folders. Where they contradict each other, those of the target stay. */
public final class ResultMerge {
    private final ResultFolder target;
    private final Set<String> differences = new TreeSet<>();

    /** Use it within {@link ResultFolder#update} of {@code target}. */
    public ResultMerge(ResultFolder target) {
        this.target = target;
    }

    /** One line for each submission about which the folders disagree, and for each setting that differs between them. */
    public Set<String> differences() {
        return differences;
    }

    /** The facts {@code stored} together with {@code theirs} from {@code source}. Only code and results are copied yet. */
    private Semester united(Semester stored, ResultFolder source, Semester theirs) {
        Semester ours = stored.order().containsAll(theirs.order()) ? stored : stored.inOrder(theirs.order());
        boolean hasLaterLab = ours.labs().isEmpty()
                || ours.isBefore(ours.labs().lastKey(), theirs.labs().lastKey());
        Optional<Roster> later = theirs.roster().filter(_ -> hasLaterLab);
        Optional<Roster> roster = ours.roster()
                .map(own -> later.map(other -> other.including(own)).orElse(own))
                .or(theirs::roster);
        Semester all =
                new Semester(roster, ours.labs(), ours.order(), united(ours.repositories(), theirs.repositories()));
        for (GradedAssignment lab : theirs.labs().values()) {
            GradedAssignment own =
                    target.labOrNew(ours, lab.name(), lab.options().schedules());
            List<Attempt> attempts = lab.facts().attempts().stream()
                    .filter(attempt -> attempt.origin().owners().isEmpty() || lab.isOfClass(attempt))
                    .toList();
            target.createFolderOf(lab.name());
            own.store().addAll(lab.store(), lab.facts());
            if (ours.labs().containsKey(lab.name())) {
                compareOptions(source, own, lab);
                all = all.with(own.with(united(own.facts(), lab.facts(), united(own, lab.store(), attempts))));
            } else {
                all = all.with(lab.in(own.store()));
            }
        }
        return all;
    }

    /** Where the folders differ about a repository, the one with the newer download counts. */
    private static Repositories united(Repositories ours, Repositories theirs) {
        return Repositories.NONE.with(Stream.concat(theirs.all().stream(), ours.all().stream())
                .sorted(Comparator.comparingLong(Repository::lastMillis))
                .toList());
    }

    /** Adds the facts of the {@code sources} to those {@code stored}, and copies their rules, hunts and records. */
    public void add(Semester stored, Map<ResultFolder, Semester> sources) {
        Semester united = stored;
        for (var source : sources.entrySet()) {
            united = united(united, source.getKey(), source.getValue());
        }
        target.writeOrder(united);
        target.writeRepositories(united);
        united.roster().ifPresent(target::writeRoster);
        sources.keySet().forEach(this::addRules);
        for (Semester theirs : sources.values()) {
            for (GradedAssignment lab : theirs.labs().values()) {
                GradedAssignment own = united.lab(lab.name());
                // class hunt restores the folders of the students from the keys
                Path keys = new MeetingKeys(own).folder();
                Map<String, byte[]> theirKeys = FileAccess.readAll(new MeetingKeys(lab).folder());
                FileAccess.writeAll(keys, Maps.filterKeys(theirKeys, name -> !Files.exists(keys.resolve(name))));
                addSheets(lab.marks(), own.marks().folder());
                FileAccess.filesIn(lab.store().recordFolder()).stream()
                        .filter(file -> file.getFileName().toString().matches("[\\w-]+\\.json"))
                        .forEach(file ->
                                addRecord(file, own.store().recordFolder().resolve(file.getFileName())));
                target.write(own);
            }
        }
    }

    /** Adds the students that the record {@code own} lacks. Cells of another column of a gradebook do not belong in it. */
    private static void addRecord(Path source, Path own) {
        JsonNode theirs = JsonFiles.read(source, JsonNode.class).orElseThrow();
        JsonNode ours = JsonFiles.read(own, JsonNode.class).orElse(theirs);
        if (ours.path("title").equals(theirs.path("title"))) {
            String byStudent = ours.has("cells") ? "cells" : "grades";
            theirs.path(byStudent).forEachEntry(ours.withObjectProperty(byStudent)::putIfAbsent);
        }
        JsonFiles.write(own, ours);
    }

    /** Copies each sheet that {@code folder} lacks, with another name if its own is taken. */
    private static void addSheets(MarkSheets source, Path folder) {
        for (Path sheet : source.files()) {
            byte[] content = FileAccess.readBytes(sheet);
            Path place = folder.resolve(source.folder().relativize(sheet));
            while (Files.exists(place) && !Arrays.equals(content, FileAccess.readBytes(place))) {
                place = place.resolveSibling(place.getFileName().toString().replaceFirst("(?=\\.)|$", "_"));
            }
            FileAccess.write(place, content);
        }
    }

    private void addRules(ResultFolder source) {
        if (Files.isRegularFile(source.rulesFile())) {
            byte[] rules = FileAccess.readBytes(source.rulesFile());
            if (!Files.exists(target.rulesFile())) {
                FileAccess.write(target.rulesFile(), rules);
            } else if (!Arrays.equals(rules, FileAccess.readBytes(target.rulesFile()))) {
                addOtherSettings(source, " has another " + ResultFolder.RULES);
            }
        }
    }

    private void compareOptions(ResultFolder source, GradedAssignment ours, GradedAssignment theirs) {
        List<String> options = theirs.options().differencesTo(ours.options());
        if (!options.isEmpty()) {
            addOtherSettings(source, " has graded " + ours.name() + " with " + String.join(" and ", options));
        }
        if (ours.roster().isPresent()
                && theirs.roster().isPresent()
                && !ours.roster().equals(theirs.roster())) {
            addOtherSettings(source, " has another roster for " + ours.name());
        }
    }

    private static AssignmentFacts united(AssignmentFacts ours, AssignmentFacts theirs, List<Attempt> attempts) {
        AssignmentFacts withRoster = ours.roster() == null ? theirs : ours;
        List<AssignedFile> assignments = AssignedFile.united(theirs.assignments(), ours.assignments());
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
                ours.separatesLateWork(),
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
        ListMultimap<String, Attempt> read =
                Multimaps.index(Iterables.filter(all, each -> !each.isUnread()), Attempt::file);
        all.removeIf(each -> each.isUnread() && read.get(each.file()).stream().anyMatch(each::sharesOwnerWith));
        return all;
    }

    private static boolean areUnordered(Attempt first, Attempt second) {
        return first.sharesOwnerWith(second)
                && AttemptOrder.differ(first.code(), second.code())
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
                ours.time() == null ? ours.arrival().at(theirs.time()) : ours.arrival(),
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
                return (other.settings().hasOptionsOf(own.settings()) ? theirs : ours).revisions();
            } else if (lab.store().result(own).orElseThrow().score()
                    != source.result(other).orElseThrow().score()) {
                addConflict(lab, ours);
            }
        }
        return ours.revisions();
    }

    private void addConflict(GradedAssignment lab, Attempt attempt) {
        String line = "different results, the first one was kept: " + lab.name() + ": ";
        lab.membersOf(attempt).forEach(name -> differences.add(line + name));
    }

    private void addOtherSettings(ResultFolder source, String what) {
        differences.add("different settings, the first ones were kept: " + source.root() + what);
    }
}
