// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.multiraft.grader.files.TemporaryFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Rewrites patches of an old version of the reference so that they apply to the present one. Each patched file is the
 * result of a three-way merge: the old version is the base, and the present version is merged with the patched old one.
 */
public final class PatchRebase implements AutoCloseable {
    private static final int CONTEXT_LINES = 3;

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
    private final Map<String, String> movedFiles;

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
        this.movedFiles = new HashMap<>();
        git(home, "diff", "--name-status", "-M", "--diff-filter=R", commit, "--", ".", NO_SKELETONS)
                .lines()
                .map(line -> line.split("\t", -1))
                .forEach(columns -> movedFiles.put(columns[1], columns[2]));
    }

    /** Rewrites the patch in {@code entry} if necessary. */
    public Result rebase(PatchRepository.Entry entry, PatchFile.Kind kind) {
        try {
            List<String> lines = Files.readAllLines(entry.file());
            int diffStart = UnifiedDiffParser.diffStart(lines);
            List<String> problems = new ArrayList<>();
            List<String> rebased = new ArrayList<>(lines.subList(0, diffStart));
            Path old =
                    Files.createDirectories(folder.path().resolve(entry.lab()).resolve(entry.id()));
            List<String> files = extract(lines.subList(diffStart, lines.size()), old);
            Map<String, String> before = new HashMap<>();
            for (String file : files) {
                before.put(file, Files.exists(old.resolve(file)) ? Files.readString(old.resolve(file)) : "");
            }
            git(
                    old,
                    "apply",
                    "--whitespace=nowarn",
                    entry.file().toAbsolutePath().toString());
            for (String file : files) {
                String patched = Files.exists(old.resolve(file)) ? Files.readString(old.resolve(file)) : "";
                rebased.addAll(rebasedDiff(file, before.get(file), patched, problems));
            }
            boolean changed = !rebased.equals(lines);
            if (problems.isEmpty() && changed) {
                Path draft = old.resolve("rebased.patch");
                Files.write(draft, rebased);
                reference.compile(PatchFile.read(draft, kind), entry.lab(), old.resolve("compiled"));
                Files.copy(draft, entry.file(), StandardCopyOption.REPLACE_EXISTING);
            }
            return new Result(changed, problems);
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

    /**
     * For each file that {@code diff} changes, writes the old version to the folder {@code target}. Returns the names
     * of these files.
     */
    private List<String> extract(List<String> diff, Path target) throws IOException {
        List<String> files = new ArrayList<>();
        for (int i = 0; i + 1 < diff.size(); i++) {
            if (diff.get(i).startsWith("--- ") && diff.get(i + 1).startsWith("+++ ")) {
                String from = fileName(diff.get(i));
                files.add(from.equals("/dev/null") ? fileName(diff.get(i + 1)) : from);
                if (!from.equals("/dev/null")) {
                    Files.createDirectories(target.resolve(from).getParent());
                    Files.writeString(target.resolve(from), git(home, "show", commit + ":" + from));
                }
            }
        }
        return files;
    }

    private static String fileName(String header) {
        return header.substring(4).replaceAll("\t.*", "").replaceFirst("^[ab]/", "");
    }

    /** The diff of one file for the present version. Adds conflicts to {@code problems}. */
    private List<String> rebasedDiff(String file, String before, String patched, List<String> problems)
            throws IOException {
        String target = renames.findFile(file).orElse(movedFiles.getOrDefault(file, file));
        String type = file.substring(file.lastIndexOf('/') + 1).replace(".java", "");
        boolean isNew = before.isEmpty();
        if (!isNew && !Files.exists(home.resolve(target))) {
            problems.add(target + " does not exist any more");
            return List.of();
        }
        String now = isNew ? "" : Files.readString(home.resolve(target));
        SourceUpdate update = new SourceUpdate(before, now, name -> renames.find(type, before, name));
        String merged = merge(target, now, update.base(), update.applyTo(patched), problems);
        List<String> lines = now.lines().toList();
        return UnifiedDiffUtils.generateUnifiedDiff(
                isNew ? "/dev/null" : "a/" + target,
                patched.isEmpty() ? "/dev/null" : "b/" + target,
                lines,
                DiffUtils.diff(lines, merged.lines().toList()),
                CONTEXT_LINES);
    }

    /** Merges by lines. Adds a description of all conflicts to {@code problems}. */
    private String merge(String file, String now, String base, String patched, List<String> problems)
            throws IOException {
        Path merge = Files.createTempDirectory(folder.path(), "merge");
        Files.writeString(merge.resolve("now"), now);
        Files.writeString(merge.resolve("base"), base);
        Files.writeString(merge.resolve("patched"), patched);
        String merged = git(merge, "merge-file", "-p", "-q", "--diff3", "now", "base", "patched");
        if (merged.lines().anyMatch("<<<<<<< now"::equals)) {
            problems.add(file + ": the patch and the new version change the same lines:\n" + conflicts(merged));
        }
        return merged;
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
