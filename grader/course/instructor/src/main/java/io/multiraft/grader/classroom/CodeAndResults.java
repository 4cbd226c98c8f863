// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.Release;
import io.multiraft.grader.submission.StudentCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The code of a lab by its hash, and its results by code and settings. Nothing is ever removed. */
public final class CodeAndResults {
    /** Keeps the paths of source files within the limit of Windows. */
    private static final int NAME_LENGTH = 32;

    private static final String SCORINGS = "scorings";

    /** Has one file for each version of the grader, with the release that it was built from. */
    private static final String RELEASES = "releases";

    private final Path folder;
    private final Map<String, SubmissionResult> results = new ConcurrentHashMap<>();
    private final Map<String, Scoring> scorings = new ConcurrentHashMap<>();

    /** Where the {@link OldLayout} has code, by its hash. */
    private final Map<String, List<Path>> oldCode = new HashMap<>();

    CodeAndResults(Path folder) {
        this.folder = folder;
    }

    /** The result of {@code revision}; empty if it has not been graded. */
    public Optional<SubmissionResult> result(Revision revision) {
        return Optional.ofNullable(results.computeIfAbsent(
                revision.result(),
                name -> JsonFiles.read(file(revision), SubmissionResult.class).orElse(null)));
    }

    /** Stores a result. Only a verdict replaces a verdict. */
    public void add(Revision revision, SubmissionResult result) {
        if (result.isVerdict() || !hasVerdict(revision)) {
            JsonFiles.write(file(revision), result);
            results.put(revision.result(), result);
        }
    }

    /** Whether {@code revision} has a result that says something about the code. */
    public boolean hasVerdict(Revision revision) {
        return result(revision).filter(SubmissionResult::isVerdict).isPresent();
    }

    /** Stores how this version of the grader scores the lab, and the first release and commit that had this version. */
    public void addGrader(CodeGrader grader) {
        if (grader.scoring().hasDetails()) {
            JsonFiles.write(fileOfGrader(SCORINGS, grader.version()), grader.scoring());
        }
        if (!Files.exists(fileOfGrader(RELEASES, grader.version()))) {
            JsonFiles.write(fileOfGrader(RELEASES, grader.version()), grader.release());
        }
    }

    /** The release that has made {@code result}; empty if the folder has no file for its grader. */
    public Optional<Release> releaseOf(SubmissionResult result) {
        return Optional.ofNullable(result.settings())
                .flatMap(settings -> JsonFiles.read(fileOfGrader(RELEASES, settings.grader()), Release.class));
    }

    /** The folder of the lab. */
    Path folder() {
        return folder;
    }

    /** The scoring from which {@code result} was made. */
    public Scoring scoringOf(SubmissionResult result) {
        return result.dependsOnSettings()
                ? storedScoringOf(result).orElseGet(() -> Scoring.of(result))
                : Scoring.UNKNOWN;
    }

    /** The bonus that {@code result} could have earned. Like the maximum, it is also known without a verdict. */
    public long bonusOf(SubmissionResult result) {
        return result.isVerdict()
                ? scoringOf(result).bonus()
                : storedScoringOf(result).map(Scoring::bonus).orElse(0L);
    }

    private Optional<Scoring> storedScoringOf(SubmissionResult result) {
        return Optional.ofNullable(result.settings())
                .map(settings -> scorings.computeIfAbsent(
                        settings.grader(),
                        version -> JsonFiles.read(fileOfGrader(SCORINGS, version), Scoring.class)
                                .orElse(null)));
    }

    private Path fileOfGrader(String subfolder, String version) {
        return folder.resolve(subfolder).resolve(Revision.nameOf(version) + ".json");
    }

    /** The folder with the {@link Meetings} about this lab. */
    public Path huntFolder() {
        return folder.resolve("hunt");
    }

    /** The folder that records which grades were returned. */
    public Path recordFolder() {
        return folder.resolve("returned");
    }

    private Path file(Revision revision) {
        return folder.resolve("graded").resolve(revision.result() + ".json");
    }

    /** The code with this hash; no files if it is lost, as it can be in the {@link OldLayout}. */
    public SortedMap<String, byte[]> code(String hash) {
        return Stream.concat(Stream.of(codeFolder(hash)), oldCode.getOrDefault(hash, List.of()).stream())
                .map(CodeAndResults::codeIn)
                .filter(files -> StudentCode.hash(files).equals(hash))
                .findFirst()
                .orElseGet(TreeMap::new);
    }

    /** The code and the answers to puzzles in a repository, without what editors and compilers leave there. */
    static SortedMap<String, byte[]> codeIn(Path repository) {
        SortedMap<String, byte[]> files = FileAccess.readAll(repository);
        files.keySet()
                .removeIf(path -> !path.matches(
                        "(?s)[^/]+/src/main/java/.*/[^./][^/]*\\.(java|proto)|lab[^/]+/puzzles/[a-z0-9-]+\\.run"));
        return files;
    }

    /** Stores code, as a whole or not at all, and returns its hash. */
    public String add(SortedMap<String, byte[]> code) {
        String hash = StudentCode.hash(code);
        Path target = codeFolder(hash);
        if (!StudentCode.hash(codeIn(target)).equals(hash)) {
            Path temporary = target.resolveSibling("." + UUID.randomUUID() + ".tmp");
            FileAccess.writeAll(temporary, code);
            FileAccess.deleteFolder(target);
            FileAccess.runUnchecked(() -> FileAccess.move(temporary, target));
        }
        return hash;
    }

    private Path codeFolder(String hash) {
        return folder.resolve("code").resolve(hash.substring(0, Math.min(hash.length(), NAME_LENGTH)));
    }

    /** Makes a result of the {@link OldLayout} and its code readable, without writing anything. */
    void addOld(Revision revision, SubmissionResult result, Path sources) {
        results.put(revision.result(), result);
        oldCode.computeIfAbsent(revision.code(), any -> new ArrayList<>()).add(sources);
    }

    /** Stores all code of {@code facts}, and those of its results that only {@code source} has. */
    void addAll(CodeAndResults source, AssignmentFacts facts) {
        for (String subfolder : List.of(SCORINGS, RELEASES)) {
            FileAccess.writeAll(folder.resolve(subfolder), FileAccess.readAll(source.folder.resolve(subfolder)));
        }
        for (Revision revision : facts.revisions()) {
            add(source.code(revision.code()));
            if (!hasVerdict(revision)) {
                source.result(revision).ifPresent(result -> add(revision, result));
            }
        }
    }
}
