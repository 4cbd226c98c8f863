// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Recognises that Git has merged a changed skeleton into a learner's package and has broken it. This can happen in a
 * clone that is older than the frozen skeletons, even without a conflict.
 */
final class DamagedMerge {
    /** They change whenever a release changes a skeleton. */
    private static final String HASH_FILES = ":(glob)lab*/skeleton.sha256";

    private enum State {
        REBASING,
        UNCOMMITTED,
        COMMITTED
    }

    /**
     * The revisions that Git has combined.
     *
     * @param own the learner's work before the update
     * @param result the commit that has both, if the update is committed
     */
    private record Update(State state, String own, String upstream, String result) {}

    private final Path home;

    DamagedMerge(Path home) {
        this.home = home;
    }

    /** The lines that explain the damage and its repair; none if there is no such damage. */
    List<String> advice() {
        if (!Files.exists(home.resolve(".git")) || Skeleton.labs(home).isEmpty()) {
            return List.of();
        }
        List<String> conflicts = git("diff", "--name-only", "--diff-filter=U");
        for (Update update : possibleUpdates(!conflicts.isEmpty())) {
            List<String> labs = mergedLabs(update);
            if (labs.stream().anyMatch(lab -> contains(conflicts, lab) || isBrokenBy(update, lab))) {
                return advice(update, labs, conflicts);
            }
        }
        return List.of();
    }

    private List<Update> possibleUpdates(boolean hasConflicts) {
        if (exists("MERGE_HEAD")) {
            return List.of(new Update(State.UNCOMMITTED, "HEAD", "MERGE_HEAD", ""));
        }
        if (hasConflicts) {
            return List.of(
                    exists("REBASE_HEAD")
                            ? new Update(State.REBASING, "ORIG_HEAD", "HEAD", "")
                            : new Update(State.UNCOMMITTED, "stash", "HEAD", ""));
        }
        List<Update> updates = new ArrayList<>();
        for (String merge : git("rev-list", "--first-parent", "--merges", "--max-count=1", "HEAD", "--", HASH_FILES)) {
            updates.add(new Update(State.COMMITTED, merge + "^1", merge + "^2", merge));
        }
        updates.add(new Update(State.COMMITTED, "ORIG_HEAD", "HEAD", "HEAD")); // a rebase leaves no merge commit
        return updates;
    }

    /** The labs that both the learner and the update have changed, and that were not restored since. */
    private List<String> mergedLabs(Update update) {
        List<String> updated = git("diff", "--name-only", update.own + "..." + update.upstream, "--", HASH_FILES);
        return Skeleton.labs(home).stream()
                .filter(lab -> updated.contains(hashFileOf(lab)))
                .filter(lab -> differs(update.upstream + "..." + update.own, lab) && differs(update.own, lab))
                .toList();
    }

    /** A later mistake of the learner is not blamed on the update, because restoring would then discard good work. */
    private boolean isBrokenBy(Update update, String lab) {
        if (compiles(home, lab)) {
            return false;
        }
        if (update.state != State.COMMITTED) {
            return true;
        }
        List<String> later = git("rev-list", update.result + "..HEAD", "--", packageOf(lab));
        return Stream.concat(Stream.of(update.result), later.stream())
                .allMatch(commit -> differs(update.own + ".." + commit, lab) && !compilesAt(commit, lab));
    }

    private boolean compilesAt(String commit, String lab) {
        try (TemporaryFolder copy = new TemporaryFolder("lab-merge")) {
            for (String file : git("ls-tree", "-r", "--name-only", commit, packageOf(lab))) {
                FileAccess.write(copy.path().resolve(file), String.join("\n", git("show", commit + ":" + file)));
            }
            return compiles(copy.path(), lab);
        }
    }

    private boolean compiles(Path repository, String lab) {
        try {
            new LayerCompiler(home).compile(ImplementationChoice.all(repository.toString()), Layer.firstOf(lab));
            return true;
        } catch (ImplementationException e) {
            return false;
        }
    }

    private List<String> advice(Update update, List<String> labs, List<String> conflicts) {
        List<String> lines = new ArrayList<>(List.of(Text.format("skeleton.merge-damaged", Text.list(labs))));
        if (update.state == State.REBASING) {
            lines.add(Text.format("skeleton.merge-instead-of-rebase"));
            lines.add(command("rebase", "--abort"));
            lines.add(command("pull", "--no-rebase"));
            return lines;
        }
        lines.add(Text.format("skeleton.merge-restore"));
        List<String> otherConflicts = new ArrayList<>(conflicts);
        for (String lab : Skeleton.labs(home)) {
            if (labs.contains(lab)) {
                // restore cannot delete a file that is still marked as a conflict
                lines.add(command("add", "--update", packageOf(lab)));
                lines.add(command("restore", "--source=" + idOf(update.own), "--staged", "--worktree", packageOf(lab)));
                otherConflicts.removeIf(file -> file.startsWith(packageOf(lab)));
            }
            if (otherConflicts.remove(hashFileOf(lab))) {
                lines.add(command("checkout", idOf(update.upstream), "--", hashFileOf(lab)));
            }
        }
        lines.add(
                otherConflicts.isEmpty()
                        ? command("commit", "-m", '"' + Text.format("skeleton.merge-commit") + '"')
                        : Text.format("skeleton.merge-other-conflicts", Text.list(otherConflicts)));
        lines.add(Text.format("skeleton.merge-handouts"));
        labs.forEach(lab -> lines.add(command(
                "show",
                idOf(update.own) + ":"
                        + Text.page(LabDescription.named(lab).handout()).shown())));
        return lines;
    }

    private static String command(String... arguments) {
        return "  git " + String.join(" ", arguments);
    }

    private boolean contains(List<String> files, String lab) {
        return files.stream().anyMatch(file -> file.startsWith(packageOf(lab)));
    }

    private String packageOf(String lab) {
        return FileAccess.relativePath(
                home, SourceTree.ofStudent(home, Layer.firstOf(lab)).folder());
    }

    private String hashFileOf(String lab) {
        return FileAccess.relativePath(home, SkeletonFolder.hashFile(home, lab));
    }

    private boolean differs(String revisions, String lab) {
        return !git("diff", "--name-only", revisions, "--", packageOf(lab)).isEmpty();
    }

    private boolean exists(String revision) {
        return !idOf(revision).isEmpty();
    }

    private String idOf(String revision) {
        return String.join("", git("rev-parse", "--verify", "--short", revision));
    }

    /** The lines that Git prints; none if it fails or is not installed, because the labs also work without it. */
    private List<String> git(String... arguments) {
        List<String> command = new ArrayList<>(List.of("git", "--no-optional-locks", "-c", "core.quotePath=false"));
        command.addAll(List.of(arguments));
        try {
            Process git = new ProcessBuilder(command)
                    .directory(home.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = TextFile.decode(git.getInputStream().readAllBytes()).text();
            return git.onExit().join().exitValue() == 0 ? output.lines().toList() : List.of();
        } catch (IOException e) {
            return List.of();
        }
    }
}
