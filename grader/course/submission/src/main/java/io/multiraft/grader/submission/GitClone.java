// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.ObjectArrays;
import com.google.common.collect.SetMultimap;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The history of a Git repository that was handed in as a folder.
 *
 * @param repository the folder with Git's data, such as {@code .git}
 * @param origin a hash of the address that it was cloned from, or of an empty text
 * @param head the hash of the newest commit of the default branch
 * @param checkedOut the commit that has last changed the checked-out code; null if this is not on the default branch
 * @param isOnOtherBranch whether the checkout is that of another branch of the origin
 * @param remarks what the instructor should know about each of its commits
 */
public record GitClone(
        Path repository,
        String origin,
        CommitGraph graph,
        String head,
        Commit checkedOut,
        boolean isOnOtherBranch,
        List<Text> remarks) {
    private static final String CHECKOUT = "HEAD";
    private static final String REMOTE_BRANCHES = "refs/remotes/origin/";
    private static final String DEFAULT_BRANCH = REMOTE_BRANCHES + "HEAD";
    private static final String TAGS = "refs/tags/";
    private static final int SHOWN_BRANCHES = 3;

    /** The hash, the dates of committer and author, the parents, and the names. */
    private static final Pattern COMMIT =
            Pattern.compile("(?s)(\\p{XDigit}+) (\\d{1,11}) (\\d{1,11})?\\d* ([\\p{XDigit} ]*):(.*)");

    private static final Pattern MERGE = Pattern.compile("(\\p{XDigit}+) \\(from (\\p{XDigit}+)\\)");
    private static final Splitter NAMES = Splitter.onPattern(", | -> |tag: ").omitEmptyStrings();

    /**
     * Reads the history of the repository in the folder {@code upload}; empty if there is no repository, or if it has no commit.
     *
     * @throws RejectedSubmissionException if Git cannot read it
     */
    public static Optional<GitClone> in(Path upload) throws RejectedSubmissionException {
        Path repository = SubmissionReader.repositoryIn(upload).orElse(null);
        if (repository == null) {
            return Optional.empty();
        }
        SortedMap<String, String> refs = new TreeMap<>();
        CommitGraph graph = read(repository, refs);
        Set<String> ofCheckout = ancestorsOf(graph, refs, CHECKOUT::equals);
        boolean isPushed = ancestorsOf(graph, refs, name -> name.startsWith(REMOTE_BRANCHES))
                .containsAll(ofCheckout);
        // a student's own copy may continue the default branch with commits that were never pushed
        boolean isOwnHistory =
                !refs.containsKey(DEFAULT_BRANCH) || (!isPushed && ofCheckout.contains(refs.get(DEFAULT_BRANCH)));
        String head = refs.get(isOwnHistory ? CHECKOUT : DEFAULT_BRANCH);
        if (head == null) {
            return Optional.empty();
        }
        Set<String> merged = graph.ancestorsOf(List.of(head));
        graph.commits().replaceAll((id, node) -> node.placed(merged.contains(id)));
        Commit checkedOut = Optional.ofNullable(refs.get(CHECKOUT))
                .map(graph::sourceOf)
                .filter(commit -> merged.contains(commit.id()))
                .orElse(null);
        return Optional.of(new GitClone(
                repository,
                GitRepository.originOf(repository),
                graph,
                head,
                checkedOut,
                checkedOut == null && isPushed,
                unmergedBranches(refs, merged)));
    }

    private static Set<String> ancestorsOf(CommitGraph graph, Map<String, String> refs, Predicate<String> isMeant) {
        return graph.ancestorsOf(Maps.filterKeys(refs, isMeant::test).values());
    }

    /** Reads the commits of all branches and tags, and adds the hash that each of these names to {@code refs}. */
    private static CommitGraph read(Path repository, Map<String, String> refs) throws RejectedSubmissionException {
        Set<String> changes = Set.copyOf(aboutCode(repository, "rev-list"));
        SetMultimap<String, String> differences = differencesOfMerges(repository);
        List<String> ofRoots = Files.exists(repository.resolve("shallow")) ? List.of(Commit.CUT_OFF.id()) : List.of();
        CommitGraph graph = new CommitGraph(new TreeMap<>(), new TreeMap<>());
        for (String line : GitRepository.linesOf(
                repository, "log", "--all", "--decorate=full", "--format=%H %ct %at %P:%D", "--")) {
            Matcher commit = COMMIT.matcher(line);
            if (commit.matches()) {
                String id = commit.group(1);
                String time = timeOf(commit.group(2));
                String authored = commit.group(3) == null ? time : timeOf(commit.group(3));
                List<String> parents =
                        commit.group(4).isEmpty() ? ofRoots : Splitter.on(' ').splitToList(commit.group(4));
                List<String> sameCodeFirst = parents.stream()
                        .sorted(Comparator.comparing(parent -> differences.containsEntry(id, parent)))
                        .toList();
                boolean changesCode = changes.contains(id)
                        && (parents.size() < 2 || differences.containsEntry(id, sameCodeFirst.get(0)));
                graph.commits().put(id, new CommitGraph.Node(time, authored, sameCodeFirst, changesCode, false));
                NAMES.split(commit.group(5)).forEach(name -> refs.put(name, id));
            }
        }
        Maps.filterKeys(refs, name -> name.startsWith(TAGS))
                .forEach((name, id) -> graph.tags().put(name.substring(TAGS.length()), id));
        return graph;
    }

    /** For each merge, the parents that have other code. */
    private static SetMultimap<String, String> differencesOfMerges(Path repository) throws RejectedSubmissionException {
        SetMultimap<String, String> parents = HashMultimap.create();
        aboutCode(
                        repository,
                        "log",
                        "--merges",
                        "-m",
                        "--name-only",
                        "--no-renames",
                        "--pretty=oneline",
                        "--no-decorate")
                .stream()
                .map(MERGE::matcher)
                .filter(Matcher::lookingAt)
                .forEach(merge -> parents.put(merge.group(1), merge.group(2)));
        return parents;
    }

    /** What {@code command} prints about the commits that differ from a parent in code or in answers to puzzles. */
    private static List<String> aboutCode(Path repository, String... command) throws RejectedSubmissionException {
        String[] selection = {"--all", "--full-history", "--", "*.java", "*" + RunFile.EXTENSION + "*"};
        return GitRepository.linesOf(repository, ObjectArrays.concat(command, selection, String.class));
    }

    private static String timeOf(String seconds) {
        return Instant.ofEpochSecond(Long.parseLong(seconds)).toString();
    }

    private static List<Text> unmergedBranches(SortedMap<String, String> refs, Set<String> merged) {
        String names = Maps.filterValues(refs, id -> !merged.contains(id)).keySet().stream()
                .filter(name -> name.startsWith("refs/heads/") || name.startsWith(REMOTE_BRANCHES))
                .map(name -> name.replaceFirst("refs/\\w+/", ""))
                .limit(SHOWN_BRANCHES)
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? List.of()
                : List.of(Text.of("feedback.unmerged-branches", UntrustedText.printable(names)));
    }

    /** The code of {@code scope} in a commit. */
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
