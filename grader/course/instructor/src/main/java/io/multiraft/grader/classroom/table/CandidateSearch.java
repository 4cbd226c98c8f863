// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import com.google.common.collect.ImmutableSet;
import io.multiraft.grader.classroom.Attempt;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.download.Repository;
import io.multiraft.grader.submission.Commit;
import io.multiraft.grader.text.Text;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the attempts of a student that can count: the one that the instructor has named, or else the last ones of each window. */
final class CandidateSearch {
    /**
     * What the search has found.
     *
     * @param attempts all that are stored, and the unread candidates; the oldest first
     * @param candidates in the same order
     * @param name what the rules call the attempt that counts; null if they name none
     * @param doubt present if that name does not fit exactly one attempt. The candidates are then the usual ones
     */
    record Found(List<Choice> attempts, List<Choice> candidates, String name, Optional<Doubt> doubt) {}

    private final GradedAssignment lab;
    private final Deadlines deadlines;
    private final Lateness lateness;
    private final Map<String, String> names;

    CandidateSearch(
            GradedAssignment lab, GradingRules rules, ClassMembers members, Deadlines deadlines, Lateness lateness) {
        this.lab = lab;
        this.deadlines = deadlines;
        this.lateness = lateness;
        names = members.byRow("attempts", lab.name(), rules.attempts());
    }

    /** Whether the rules name an attempt of the student {@code key}. */
    boolean hasEntry(String key) {
        return names.containsKey(key);
    }

    /** {@code isAccepted} is true for the code that the instructor has accepted. As a late commit, it stays a candidate. */
    Found of(String key, String submission, Predicate<Choice> isAccepted) {
        String name = names.get(key);
        List<Attempt> named = name == null ? List.of() : named(submission, name);
        long meanings = named.stream()
                .map(each -> Objects.requireNonNullElse(each.code(), each))
                .distinct()
                .count();
        if (meanings == 1) {
            List<Choice> attempts = Choice.allOf(lab, submission, named);
            Optional<Choice> meant = attempts.stream()
                    .filter(each -> named.contains(each.upload()))
                    .findFirst();
            if (meant.isPresent()) {
                return new Found(attempts, List.of(meant.get()), name, Optional.empty());
            }
        }
        Set<Attempt> commits = lastCommits(key, submission);
        List<Choice> attempts = Choice.allOf(lab, submission, commits);
        Set<Choice> uploads = lastUploads(key, submission, attempts);
        List<Choice> candidates = attempts.stream()
                .filter(each -> uploads.contains(each)
                        || (deadlines.of(key).isPresent() && commits.contains(each.upload()))
                        || (isAccepted.test(each) && needsConsent(key, each)))
                .toList();
        return new Found(attempts, candidates, null, Optional.ofNullable(name).map(_ -> unclear(name, meanings)));
    }

    private boolean needsConsent(String key, Choice choice) {
        return lateness.ruleFor(key, choice).needsConsent()
                && !lateness.windowOf(key, choice, deadlines.of(key)).equals(0.0);
    }

    private List<Attempt> named(String submission, String name) {
        List<Attempt> commits = commitsOf(
                        submission, repository -> repository.graph().named(name))
                .toList();
        return commits.isEmpty()
                ? lab.attemptsOf(submission).stream()
                        .filter(each -> each.names().contains(name))
                        .toList()
                : commits;
    }

    private Stream<Attempt> commitsOf(String submission, Function<Repository, List<Commit>> selection) {
        return lab.repositoriesOf(submission).stream()
                .flatMap(repository -> selection.apply(repository).stream()
                        .map(commit -> lab.attemptAt(submission, repository, commit)));
    }

    private Doubt unclear(String name, long meanings) {
        return new Doubt(
                Text.of("feedback.named-attempt-unclear"),
                name + " in [attempts." + lab.name() + "] fits "
                        + (meanings > 1 ? "several attempts" : "no attempt with code") + "; take a name from "
                        + lab.results().command("explain ID") + ", or grade a download that has it");
    }

    /**
     * An extension adds the candidates of its own days. It takes none away, because a shifted day could replace finished work by a
     * broken commit.
     */
    private Set<Optional<ZonedDateTime>> deadlinesOf(String key) {
        return ImmutableSet.of(deadlines.ofClass().or(() -> deadlines.of(key)), deadlines.of(key));
    }

    /** Without a deadline, the last import for this assignment takes its place. */
    private Set<Attempt> lastCommits(String key, String submission) {
        Set<Attempt> commits = new LinkedHashSet<>();
        for (Optional<ZonedDateTime> deadline : deadlinesOf(key)) {
            commitsOf(
                            submission,
                            repository -> deadline.isEmpty()
                                    ? List.of(repository
                                            .graph()
                                            .sourceOf(repository.heads().get(lab.name())))
                                    : repository
                                            .graph()
                                            .lastOfWindows(time -> deadlines.daysAfter(deadline.get(), time)))
                    .forEach(commits::add);
        }
        return commits;
    }

    /** The last one of each window, among the {@code attempts} that no history puts in order. */
    private Set<Choice> lastUploads(String key, String submission, List<Choice> attempts) {
        List<Repository> histories = deadlines.of(key).isPresent() ? lab.repositoriesOf(submission) : List.of();
        List<Choice> uploads = attempts.stream()
                .filter(each -> histories.stream().noneMatch(repository -> isIn(repository, each.upload())))
                .toList();
        Set<Choice> last = new HashSet<>();
        for (Optional<ZonedDateTime> deadline : deadlinesOf(key)) {
            Map<Object, Choice> byWindow = new HashMap<>();
            uploads.forEach(choice -> byWindow.put(lateness.windowOf(key, choice, deadline), choice));
            last.addAll(byWindow.values());
        }
        return last;
    }

    private static boolean isIn(Repository repository, Attempt attempt) {
        Commit commit = attempt.origin().commit();
        return commit != null
                && (commit.equals(Commit.CUT_OFF) || repository.graph().has(commit.id()));
    }
}
