// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.unifieddiff.UnifiedDiffFile;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.files.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Rewrites patches of an old version of the reference so that they apply to the present one. Each patched file is the
 * result of a three-way merge: the old version is the base, and the present version is merged with the patched old one.
 * A patch that still applies and compiles is never rewritten.
 */
public final class PatchRebase implements AutoCloseable {
    /**
     * A git pathspec that excludes the skeletons. Git could otherwise report a file of the reference as a renamed
     * skeleton.
     */
    private static final String NO_SKELETONS = ":(exclude,glob)lab*/src/main/java/io/multiraft/lab[0-9]/**";

    /**
     * Result of rewriting a patch.
     *
     * @param changed whether the patch needed rewriting; the file is only rewritten if there are no problems
     * @param problems conflicts and compile errors; empty if the patch is good
     */
    public record Result(boolean changed, List<String> problems) {}

    private final Path home;
    private final String commit;
    private final Renames renames;
    private final PatchedReference reference;
    private final TemporaryFolder folder = new TemporaryFolder("lab-patches");

    /** The present names of the files that have changed or moved since the commit, by their old names. */
    private final Map<String, String> changedFiles = new HashMap<>();

    private final Set<String> filesWithNewCode = new HashSet<>();
    private final Map<String, SourceText> oldVersions = new HashMap<>();
    private final ChangedDeclarations declarations = new ChangedDeclarations();

    /**
     * Prepares to rewrite patches that apply to {@code commit}.
     *
     * @param home the repository, with the present version in its working tree
     * @param renames names that have changed since {@code commit}
     * @throws IllegalArgumentException if {@code commit} does not exist
     */
    public PatchRebase(Path home, String commit, Renames renames) {
        this.home = home;
        this.commit = commit;
        this.renames = renames;
        this.reference = new PatchedReference(home);
        git(home, "diff", "--name-status", "-M", commit, "--", "solutions/src/main", "lab*/src/main/*", NO_SKELETONS)
                .lines()
                .map(line -> line.split("\t", -1))
                .filter(columns -> columns[1].matches(".*\\.(java|proto)") && !columns[0].equals("A"))
                .forEach(columns -> recordChange(columns[1], columns[columns.length - 1]));
    }

    private void recordChange(String oldName, String newName) {
        changedFiles.put(oldName, newName);
        SourceText before = oldVersion(oldName);
        SourceText now = presentVersion(presentName(oldName));
        if (!before.code().equals(now.code())) {
            filesWithNewCode.add(oldName);
            declarations.add(oldName, before.text(), now.text());
        }
    }

    /** Rewrites the patch in {@code entry} if necessary. */
    public Result rebase(PatchRepository.Entry entry, PatchFile.Kind kind) {
        try {
            PatchFile patch = PatchFile.read(entry.file(), kind);
            if (stillWorks(patch, entry.lab())) {
                return new Result(false, List.of());
            }
            List<String> lines = TextFile.read(entry.file()).lines().toList();
            List<String> rebased = new ArrayList<>(lines.subList(0, UnifiedDiffParser.diffStart(lines)));
            List<String> problems = new ArrayList<>();
            for (UnifiedDiffFile diff : patch.changes()) {
                rebased.addAll(rebasedDiff(FileChange.of(diff), problems));
            }
            if (problems.isEmpty()) {
                Path draft = Files.write(newFolder().resolve("rebased.patch"), rebased);
                reference.compile(PatchFile.read(draft, kind), entry.lab(), newFolder());
                Files.copy(draft, entry.file(), StandardCopyOption.REPLACE_EXISTING);
            }
            return new Result(true, problems);
        } catch (BadPatchException | IllegalArgumentException e) {
            return new Result(true, List.of(e.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        folder.close();
    }

    /** Compiling is slow, so a patch is compiled only if the code of its files or a name that it uses has changed. */
    private boolean stillWorks(PatchFile patch, String lab) throws IOException {
        try {
            reference.changedFiles(patch, lab); // throws if a hunk does not match
            boolean isAffected = false;
            for (UnifiedDiffFile diff : patch.changes()) {
                FileChange change = FileChange.of(diff);
                if (wasAmbiguous(change) && !agreesWithMerge(change)) {
                    return false; // its own place has changed, and it now matches only similar code elsewhere
                }
                isAffected |= filesWithNewCode.contains(change.name());
                isAffected |= change.hunks().stream()
                        .flatMap(hunk -> hunk.after().code().stream())
                        .anyMatch(name -> declarations.isRemoved(name) || renames.hasOldName(name));
            }
            if (isAffected) {
                reference.compile(patch, lab, newFolder());
            }
            return true;
        } catch (BadPatchException e) {
            return false;
        }
    }

    private boolean wasAmbiguous(FileChange change) {
        try {
            if (!filesWithNewCode.contains(change.name())) {
                return false;
            }
            change.applyTo(oldVersion(change.name()));
            return !change.isUnambiguous(oldVersion(change.name()));
        } catch (BadPatchException e) {
            return false; // the patch is newer than the commit
        }
    }

    private boolean agreesWithMerge(FileChange change) throws IOException, BadPatchException {
        SourceText now = presentVersion(change.name());
        return merged(change, now, new ArrayList<>())
                .code()
                .equals(change.applyTo(now).code());
    }

    private SourceText oldVersion(String file) {
        return oldVersions.computeIfAbsent(file, name -> SourceText.of(git(home, "show", commit + ":" + name)));
    }

    private SourceText presentVersion(String file) {
        return SourceText.of(Files.exists(home.resolve(file)) ? TextFile.read(home.resolve(file)) : "");
    }

    private String presentName(String file) {
        return renames.findFile(file).orElse(changedFiles.getOrDefault(file, file));
    }

    private Path newFolder() throws IOException {
        return Files.createTempDirectory(folder.path(), "patch");
    }

    /** The diff of one file for the present version. Adds conflicts to {@code problems}. */
    private List<String> rebasedDiff(FileChange change, List<String> problems) throws IOException, BadPatchException {
        String target = presentName(change.name());
        if (!change.isNewFile() && !Files.exists(home.resolve(target))) {
            problems.add(target + " does not exist any more");
            return List.of();
        }
        SourceText now = change.isNewFile() ? SourceText.of("") : presentVersion(target);
        return FileChange.diff(target, now, merged(change, now, problems));
    }

    /** The present version with the change. After a conflict, merges again without the comments. */
    private SourceText merged(FileChange change, SourceText now, List<String> problems)
            throws IOException, BadPatchException {
        SourceText before = change.isNewFile() ? SourceText.of("") : oldVersion(change.name());
        SourceText patched = applyToOldVersion(change, before);
        String merged = merge(change.name(), now.text(), before.text(), patched.text());
        if (conflicts(merged).isEmpty()) {
            return SourceText.of(merged);
        }
        String code = merge(change.name(), now.withoutComments(), before.withoutComments(), patched.withoutComments());
        if (conflicts(code).isEmpty()) {
            return new Hunk(0, now, SourceText.of(code)).applyToCode(now, 0);
        }
        problems.add(presentName(change.name()) + ": the patch and the new version change the same lines:\n"
                + conflicts(code));
        return now;
    }

    private SourceText applyToOldVersion(FileChange change, SourceText before) throws BadPatchException {
        try {
            return change.applyTo(before);
        } catch (BadPatchException e) {
            throw new BadPatchException("does not apply to " + change.name() + " of " + commit
                    + "; name the commit for which the patch was written");
        }
    }

    /** Merges by lines, after it has given the two old texts the present names. The result may have conflicts. */
    private String merge(String file, String now, String before, String patched) throws IOException {
        String type = file.substring(file.lastIndexOf('/') + 1).replace(".java", "");
        Function<String, Optional<String>> listedName = name -> renames.find(type, before, name);
        BiPredicate<String, String> isRename = (oldName, newName) -> declarations.isRename(oldName, newName)
                || listedName.apply(oldName).equals(Optional.of(newName));
        SourceUpdate update = new SourceUpdate(before, now, isRename, listedName);
        Path merge = newFolder();
        Files.writeString(merge.resolve("now"), now);
        Files.writeString(merge.resolve("base"), update.base());
        Files.writeString(merge.resolve("patched"), update.applyTo(patched));
        String merged = git(merge, "merge-file", "-p", "-q", "--diff3", "now", "base", "patched");
        if (conflicts(merged).isEmpty()) {
            return merged;
        }
        return AdjacentChanges.merge(update.base(), now, update.applyTo(patched))
                .orElse(merged);
    }

    private static String conflicts(String merged) {
        StringBuilder conflicts = new StringBuilder();
        boolean inside = false;
        for (String line : merged.lines().toList()) {
            inside |= line.equals("<<<<<<< now");
            conflicts.append(inside ? "    " + line + "\n" : "");
            inside &= !line.equals(">>>>>>> patched");
        }
        return conflicts.toString();
    }

    private static String git(Path folder, String... arguments) {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        try {
            Path errors = Files.createTempFile("git", ".txt");
            Process process = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectError(errors.toFile())
                    .start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int exitCode = process.onExit().join().exitValue();
            String error = Files.readString(errors).strip();
            Files.delete(errors);
            if (exitCode != 0 && !error.isEmpty()) {
                throw new IllegalArgumentException("git " + arguments[0] + " failed: " + error);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException("git is needed, and could not be run", e);
        }
    }
}
