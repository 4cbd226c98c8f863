// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.classroom.roster.Match;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.submission.DownloadArchive;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Divides a download into uploads. The outermost file or folder whose name mentions a student is an upload. Folders
 * and archives that only hold the uploads of others, such as those of sections, are opened. Each file of the download
 * ends up in exactly one upload, which may have no owner.
 */
record Uploads(Download download, StudentIndex index, AssignedFiles assignments, UploadReader reader) {
    /** Levels of folders and archives around the uploads. */
    private static final int MAX_DEPTH = 4;

    /** All uploads of the download. */
    List<Upload> all() {
        return withoutNamesakes(divide(content(download.root(), ""), 0));
    }

    private List<Upload> content(Path folder, String prefix) {
        Receipts receipts = new Receipts(folder);
        return Download.contentOf(folder).stream()
                .map(path -> receipts.upload(
                        path, prefix + Normalizer.normalize(path.getFileName().toString(), Normalizer.Form.NFC), index))
                .map(upload -> assignments
                        .ownerOf(upload, reader)
                        .map(who -> byInstructor(upload, who))
                        .orElse(upload))
                .toList();
    }

    private Upload byInstructor(Upload upload, String who) {
        Label label = upload.label();
        return new Upload(
                upload.path(),
                upload.name(),
                new Label(label.platform(), who, "", label.time(), label.isLate(), label.sequence()),
                Match.of(who.equals(DownloadContents.NOBODY) ? List.of() : index.named(who)),
                true);
    }

    private List<Upload> divide(List<Upload> content, int depth) {
        return content.stream()
                .flatMap(upload -> divide(upload, depth).stream())
                .toList();
    }

    private List<Upload> divide(Upload upload, int depth) {
        if (upload.isAssigned()) {
            return List.of(upload);
        }
        boolean mayHoldUploads = depth < MAX_DEPTH
                && upload.label().platform() == Label.Platform.OTHER
                && upload.label().time() == null;
        boolean isFolder = upload.isFolder() && !Download.isProject(upload.path());
        boolean isAnonymous = !upload.match().mentionsAnybody();
        List<Upload> content = List.of();
        if (isFolder) {
            content = content(upload.path(), upload.name() + "/");
        } else if (mayHoldUploads && isAnonymous && isZipOfUploads(upload)) {
            content = unpacked(upload);
        }
        if (mayHoldUploads && (isAnonymous || holdsOthers(upload, content))) {
            List<Upload> inner = divide(content, depth + 1);
            if (inner.stream().anyMatch(each -> each.match().mentionsAnybody() || each.isAssigned())) {
                return inner;
            }
        }
        if (isFolder) {
            return attemptsIn(narrowed(upload, content), content);
        }
        Match byFileName = index.match(upload.path().getFileName().toString());
        return List.of(upload.with(upload.match().narrowedBy(byFileName)));
    }

    /** The name of a folder with many uploads may mention a student by chance, for example in a year. */
    private boolean holdsOthers(Upload folder, List<Upload> content) {
        Set<Student> own = index.withTeams(folder.match().students());
        return content.stream()
                        .filter(Upload::mayContainCode)
                        .map(upload -> upload.match().students())
                        .filter(students -> !students.isEmpty() && Collections.disjoint(students, own))
                        .distinct()
                        .count()
                > 1;
    }

    /** If two students have the name of a folder, an id in the name of one of its files decides. */
    private static Upload narrowed(Upload folder, List<Upload> content) {
        List<Student> mentioned = content.stream()
                .flatMap(upload -> upload.match().students().stream())
                .toList();
        return folder.with(folder.match().narrowedBy(Match.of(mentioned)));
    }

    /** A student's folder with several archives and no other code holds several attempts. */
    private List<Upload> attemptsIn(Upload folder, List<Upload> content) {
        List<Upload> code = content.stream().filter(Upload::mayContainCode).toList();
        if (!folder.match().hasOwner()
                || code.size() < 2
                || !code.stream().allMatch(upload -> !upload.isFolder() && upload.isContainer())) {
            return List.of(folder);
        }
        return content.stream()
                .map(file ->
                        file.isAssigned() ? file : new Upload(file.path(), file.name(), folder.label(), folder.match()))
                .toList();
    }

    private boolean isZipOfUploads(Upload upload) {
        return Files.isRegularFile(upload.path(), LinkOption.NOFOLLOW_LINKS)
                && upload.name().toLowerCase(Locale.ROOT).endsWith(".zip")
                && DownloadArchive.pathsInZip(upload.path()).stream()
                        .flatMap(path -> Stream.of(path.split("/")).limit(2))
                        .distinct()
                        .anyMatch(name -> name.equals("submission_metadata.yml")
                                || Label.of(name).platform() != Label.Platform.OTHER
                                || Label.of(name).match(index).mentionsAnybody());
    }

    private List<Upload> unpacked(Upload archive) {
        try {
            Path folder = download.unpack(archive.path());
            return Download.isProject(folder) ? List.of() : content(folder, archive.name() + "/");
        } catch (IllegalArgumentException e) {
            return List.of(); // the archive is then reported as a whole
        }
    }

    /** Two accounts of a platform that lead to the same student belong to two people with the same name. */
    private static List<Upload> withoutNamesakes(List<Upload> uploads) {
        Function<Upload, List<Object>> owner =
                upload -> List.of(upload.label().platform(), upload.match().students());
        Predicate<Upload> hasAccount = upload ->
                !upload.label().account().isEmpty() && upload.match().students().size() == 1;
        SetMultimap<List<Object>, String> accounts = HashMultimap.create();
        for (Upload upload : Iterables.filter(uploads, hasAccount::test)) {
            accounts.put(owner.apply(upload), upload.label().account());
        }
        List<Upload> all = new ArrayList<>();
        for (Upload upload : uploads) {
            List<Student> students = upload.match().students();
            boolean isNamesake = hasAccount.test(upload)
                    && accounts.get(owner.apply(upload)).size() > 1
                    && !students.get(0).accounts().contains(upload.label().account());
            all.add(isNamesake ? upload.with(Match.ambiguous(students)) : upload);
        }
        return all;
    }
}
