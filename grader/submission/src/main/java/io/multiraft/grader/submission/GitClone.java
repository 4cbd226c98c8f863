// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The history of a Git repository that was handed in as a folder.
 *
 * @param repository the folder with Git's data, such as {@code .git}
 * @param commits the commits of the default branch that have changed code, the oldest first. Their times increase
 * @param checkedOut the commit that has last changed the checked-out code; null if this is none of the {@code commits}
 * @param isOnOtherBranch whether the checkout is that of another branch of the origin
 * @param remarks what the instructor should know about each of its commits
 */
public record GitClone(
        Path repository, List<Commit> commits, Commit checkedOut, boolean isOnOtherBranch, List<Text> remarks) {
    private static final String DEFAULT_BRANCH = "refs/remotes/origin/HEAD";
    private static final Pattern COMMIT = Pattern.compile("(\\p{XDigit}+) (\\d{1,11})");

    /**
     * Reads the history of the repository in the folder {@code upload}; empty if there is no repository.
     *
     * @throws RejectedSubmissionException if Git cannot read it
     */
    public static Optional<GitClone> in(Path upload) throws RejectedSubmissionException {
        Path repository = SubmissionReader.repositoryIn(upload).orElse(null);
        if (repository == null) {
            return Optional.empty();
        }
        List<Commit> ofCheckout = changesOf(repository, "HEAD");
        List<Commit> ofOrigin = changesOf(repository, DEFAULT_BRANCH);
        boolean isPushed = printsNothing(
                repository, "rev-list", "-1", "--ignore-missing", "HEAD", "--not", "--remotes=origin", "--");
        // a student's own copy may continue the default branch with commits that were never pushed
        boolean isOwnHistory = ofOrigin.isEmpty()
                || (!isPushed && printsNothing(repository, "rev-list", "-1", "HEAD.." + DEFAULT_BRANCH, "--"));
        List<Commit> commits = isOwnHistory ? ofCheckout : ofOrigin;
        Commit last = Iterables.getLast(ofCheckout, null);
        boolean isListed = commits.contains(last);
        List<Text> remarks =
                commits.isEmpty() ? List.of() : unmergedBranches(repository, isOwnHistory ? "HEAD" : DEFAULT_BRANCH);
        return Optional.of(new GitClone(
                repository, commits, isListed ? last : null, !isListed && isPushed && !commits.isEmpty(), remarks));
    }

    private static boolean printsNothing(Path repository, String... arguments) throws RejectedSubmissionException {
        return GitRepository.linesOf(repository, arguments).isEmpty();
    }

    private static List<Text> unmergedBranches(Path repository, String branch) throws RejectedSubmissionException {
        List<String> names = GitRepository.linesOf(
                repository,
                "for-each-ref",
                "--no-merged=" + branch,
                "--count=3",
                "--format=%(refname:short)",
                "refs/heads",
                "refs/remotes/origin");
        return names.isEmpty()
                ? List.of()
                : List.of(Text.of("feedback.unmerged-branches", UntrustedText.printable(String.join(", ", names))));
    }

    /** Only first parents count, so work on another branch arrives with its merge. A commit hides all earlier ones that are not older. */
    private static List<Commit> changesOf(Path repository, String branch) throws RejectedSubmissionException {
        List<Commit> newestFirst = new ArrayList<>();
        long limit = Long.MAX_VALUE;
        for (String line : GitRepository.linesOf(
                repository,
                "log",
                "--first-parent",
                "--ignore-missing",
                "--format=%H %ct",
                branch,
                "--",
                "*.java",
                "*" + RunFile.EXTENSION + "*")) {
            Matcher commit = COMMIT.matcher(line);
            if (commit.matches() && Long.parseLong(commit.group(2)) < limit) {
                limit = Long.parseLong(commit.group(2));
                newestFirst.add(
                        new Commit(commit.group(1), Instant.ofEpochSecond(limit).toString()));
            }
        }
        if (!newestFirst.isEmpty() && Files.exists(repository.resolve("shallow"))) {
            newestFirst.add(Commit.CUT_OFF);
        }
        return new ArrayList<>(newestFirst.reversed());
    }

    /** The code of {@code scope} in one of the {@link #commits}. */
    public StudentCode codeIn(Commit commit, Scope scope) throws RejectedSubmissionException {
        SourceFiles sources = new SourceFiles();
        GitRepository.readCommit(repository, commit.id(), sources, GitRepository.TIME_LIMIT);
        return StudentCode.find(sources, scope);
    }

    /** The commit that has the code of the working tree; empty if this code is not committed on the default branch. */
    public Optional<Commit> commitOf(StudentCode workingTree, Scope scope) throws RejectedSubmissionException {
        return checkedOut != null && linesOf(codeIn(checkedOut, scope)).equals(linesOf(workingTree))
                ? Optional.of(checkedOut)
                : Optional.empty();
    }

    /** Git may change the line ends of a working tree. */
    private static Map<String, List<String>> linesOf(StudentCode code) {
        return Maps.transformValues(
                code.files(),
                content ->
                        new String(content, StandardCharsets.ISO_8859_1).lines().toList());
    }
}
