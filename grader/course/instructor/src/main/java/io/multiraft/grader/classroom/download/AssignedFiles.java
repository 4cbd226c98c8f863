// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.multiraft.grader.sim.UntrustedText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;

/** The owners that the instructor has named, in earlier commands and in this one. */
public final class AssignedFiles {
    private final List<AssignedFile> stored;
    private final SequencedSet<AssignedFile> decided = new LinkedHashSet<>();
    private final Map<String, String> requested;
    private final Map<String, String> storedFiles;
    private final Repositories repositories;
    private final List<AssignedFile> ofTerm;
    private final SetMultimap<String, String> found = TreeMultimap.create();

    /**
     * Combines earlier decisions with new ones.
     *
     * @param requested the owners from the command line, by the path or name of a file
     * @param storedFiles the fingerprints of the files of earlier downloads, by their paths
     * @param ofTerm the decisions in all assignments
     */
    public AssignedFiles(
            List<AssignedFile> stored,
            Map<String, String> requested,
            Map<String, String> storedFiles,
            Repositories repositories,
            List<AssignedFile> ofTerm) {
        this.repositories = repositories;
        this.ofTerm = ofTerm;
        this.storedFiles = storedFiles;
        this.stored = stored;
        this.requested = requested;
    }

    /** The decisions of this command, once the download is read. */
    List<AssignedFile> decided() {
        return List.copyOf(decided);
    }

    /** Whose {@code upload} is, if the instructor has said so. */
    Optional<String> ownerOf(Upload upload, UploadReader reader) {
        String name = upload.name();
        String file = requested.containsKey(name) ? name : name.substring(name.lastIndexOf('/') + 1);
        if (requested.containsKey(file)) {
            found.put(file, name);
            String fingerprint =
                    reader.repositoryIn(upload).isPresent() ? AssignedFile.ANY_COMMIT : reader.fingerprint(upload);
            decided.add(new AssignedFile(reader.download(), name, fingerprint, requested.get(file)));
            return Optional.of(requested.get(file));
        }
        Optional<String> own = decisionOn(upload, reader);
        return own.filter(DownloadContents.NOBODY::equals)
                .or(() -> repositories.ownerOf(upload, reader))
                .or(() -> own)
                .or(() -> Optional.of(DownloadContents.NOBODY).filter(_ -> isNobodysRepository(upload, reader)));
    }

    /** A repository that is named after a student is left out only for one assignment, and any other one for the term. */
    private boolean isNobodysRepository(Upload upload, UploadReader reader) {
        return !upload.match().mentionsAnybody()
                && ofTerm.stream()
                        .filter(each -> AssignedFile.ANY_COMMIT.equals(each.fingerprint()))
                        .anyMatch(each -> each.who().equals(DownloadContents.NOBODY) && each.appliesTo(upload, reader));
    }

    private Optional<String> decisionOn(Upload upload, UploadReader reader) {
        List<AssignedFile> newestFirst = Stream.concat(decided.reversed().stream(), stored.reversed().stream())
                .filter(each -> each.appliesTo(upload, reader))
                .toList();
        // two students can mail equal files, but a platform gives no name twice
        return newestFirst.stream()
                .filter(each -> each.download().equals(reader.download())
                        && upload.label().account().isEmpty())
                .findFirst()
                .or(() -> newestFirst.stream().findFirst())
                .map(AssignedFile::who);
    }

    /** Leaves out the requested files that only an earlier download has, and returns them. */
    List<DownloadContents.UnownedFile> leaveOutStoredFiles(String download) {
        List<DownloadContents.UnownedFile> leftOut = new ArrayList<>();
        requested.forEach((file, who) -> {
            if (who.equals(DownloadContents.NOBODY) && storedFiles.containsKey(file) && !found.containsKey(file)) {
                found.put(file, file);
                decided.add(new AssignedFile(download, file, storedFiles.get(file), who));
                leftOut.add(new DownloadContents.UnownedFile(
                        file, storedFiles.get(file), DownloadContents.UnownedFile.LEFT_OUT, false));
            }
        });
        return leftOut;
    }

    /** Rejects a request that names no file of {@code download}, or that gives several files to a student. */
    void requireOneFileEach(String download) {
        requested.forEach((file, who) -> {
            Set<String> paths = found.get(file);
            if (paths.isEmpty()) {
                throw new IllegalArgumentException("--assign: " + Download.shortName(download) + " has no file " + file
                        + "; name it as --dry-run shows it");
            } else if (paths.size() > 1 && !who.equals(DownloadContents.NOBODY)) {
                throw new IllegalArgumentException("--assign: several files are called " + file + "; name one of "
                        + UntrustedText.printable(String.join(", ", paths)) + ", or rename it");
            }
        });
    }
}
