// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.skeleton.Start;
import io.multiraft.grader.submission.StudentCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How much code the submissions for a lab share with each other. Code of the skeleton does not count, and the
 * submission of a team counts once.
 */
public final class SimilarityReport {
    private static final int MIN_FINGERPRINTS = 15;

    /** The median is found in a histogram with this many steps. */
    private static final int STEPS = 10_000;

    private static final int MAX_PLACES = 3;

    /** {@code similarity} is the fraction of the smaller submission that the other one also contains. */
    private record Candidate(int first, int second, double similarity) {}

    /** A piece of code in both submissions. */
    private record SharedCode(LineRange first, LineRange second) {}

    private static final Comparator<Candidate> MOST_SIMILAR_FIRST = Comparator.comparingDouble(Candidate::similarity)
            .reversed()
            .thenComparingInt(Candidate::first)
            .thenComparingInt(Candidate::second);

    private final List<String> labs;
    private final Set<Long> skeleton = new HashSet<>();
    private final List<Choice> compared = new ArrayList<>();
    private final long[] histogram = new long[STEPS + 1];
    private final List<String> lines = new ArrayList<>();

    /**
     * Compares the stored code of all submissions.
     *
     * @param labs the labs whose packages are compared
     * @param home root of this repository, which contains the skeleton
     * @param top the number of pairs to describe
     * @param who what the report calls a submission
     */
    public SimilarityReport(
            Collection<Choice> choices, List<String> labs, Path home, int top, UnaryOperator<String> who) {
        this.labs = labs;
        for (String lab : labs) {
            Map<String, String> given = sources(FileAccess.readAll(home.resolve(StudentCode.folderOf(lab))), "");
            Iterables.concat(given.values(), Start.entryPoints(lab).values())
                    .forEach(source -> skeleton.addAll(Fingerprints.allHashes(source)));
        }
        Set<String> teams = new HashSet<>();
        List<Choice> all = choices.stream()
                .filter(choice -> choice.team() == null || teams.add(choice.team()))
                .toList();
        List<long[]> hashes = new ArrayList<>(all.parallelStream()
                .map(choice -> fingerprints(choice).hashes())
                .toList());
        List<String> tooShort = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            if (hashes.get(i).length < MIN_FINGERPRINTS) {
                tooShort.add(all.get(i).submission());
            } else {
                compared.add(all.get(i));
            }
        }
        hashes.removeIf(each -> each.length < MIN_FINGERPRINTS);
        long pairs = (long) compared.size() * (compared.size() - 1) / 2;
        mostSimilar(hashes, (int) Math.clamp(top, 0L, pairs)).forEach(pair -> describe(pair, who));
        lines.add("Compared pairs: " + pairs + ". Median similarity: " + Math.round(100 * median(pairs)) + "%.");
        if (!tooShort.isEmpty()) {
            lines.add("Not compared, because there is too little code: " + String.join(", ", tooShort));
        }
    }

    /** The most similar pairs, the most similar one first, and a summary of all. */
    public List<String> lines() {
        return lines;
    }

    /** The median similarity of all {@code pairs}; 0 if there are none. */
    private double median(long pairs) {
        long above = 0;
        for (int step = STEPS; step > 0; step--) {
            above += histogram[step];
            if (above > pairs / 2) {
                return (double) step / STEPS;
            }
        }
        return 0;
    }

    private Fingerprints fingerprints(Choice choice) {
        Fingerprints found = new Fingerprints();
        List<Revision> revisions = choice.attempt().revisions();
        Map<String, byte[]> code = revisions.isEmpty()
                ? Map.of()
                : choice.lab().store().code(revisions.getLast().code());
        for (String lab : labs) {
            sources(code, StudentCode.folderOf(lab)).forEach((file, source) -> found.add(file, source, skeleton));
        }
        return found;
    }

    /** Also counts the similarities of all pairs in the {@link #histogram}. */
    private List<Candidate> mostSimilar(List<long[]> hashes, int top) {
        FingerprintIndex index = new FingerprintIndex(hashes);
        Stream<Candidate> all = IntStream.range(0, hashes.size()).boxed().mapMulti((second, candidates) -> {
            int[] shared = index.sharedWithEarlier(second);
            for (int first = 0; first < second; first++) {
                double similarity =
                        (double) shared[first] / Math.min(hashes.get(first).length, hashes.get(second).length);
                histogram[(int) (similarity * STEPS)]++;
                candidates.accept(new Candidate(first, second, similarity));
            }
        });
        return all.collect(Comparators.least(top, MOST_SIMILAR_FIRST));
    }

    private void describe(Candidate pair, UnaryOperator<String> who) {
        Choice first = compared.get(pair.first());
        Choice second = compared.get(pair.second());
        Map<String, String> ownTraces = traces(first);
        Map<String, String> otherTraces = traces(second);
        int same =
                Sets.intersection(ownTraces.entrySet(), otherTraces.entrySet()).size();
        int passedByBoth =
                Sets.intersection(ownTraces.keySet(), otherTraces.keySet()).size();
        lines.add(String.format(Locale.ROOT, "%3.0f%%  ", 100 * pair.similarity()) + who.apply(first.submission())
                + "  and  " + who.apply(second.submission())
                + (passedByBoth == 0 ? "" : "  (same behaviour in " + same + " of " + passedByBoth + " tests)"));
        sharedBy(fingerprints(first).places(), fingerprints(second).places()).stream()
                .sorted(Comparator.comparing(code -> -code.first().length()))
                .limit(MAX_PLACES)
                .forEach(code -> lines.add("      " + code.first() + "  =  " + code.second()));
    }

    /** Combines the places of the fingerprints that two submissions share into longer pieces. */
    private static List<SharedCode> sharedBy(Map<Long, LineRange> first, Map<Long, LineRange> second) {
        List<Long> shared = new ArrayList<>(Sets.intersection(first.keySet(), second.keySet()));
        shared.sort(Comparator.comparing(first::get, LineRange.IN_ORDER));
        List<SharedCode> pieces = new ArrayList<>();
        for (Long fingerprint : shared) {
            SharedCode next = new SharedCode(first.get(fingerprint), second.get(fingerprint));
            SharedCode last = Iterables.getLast(pieces, null);
            if (last != null && last.first.isContinuedBy(next.first) && last.second.isContinuedBy(next.second)) {
                pieces.removeLast();
                next = new SharedCode(last.first.join(next.first), last.second.join(next.second));
            }
            pieces.add(next);
        }
        return pieces;
    }

    /** By test: the trace hash, if the submission has passed the test. */
    private static Map<String, String> traces(Choice choice) {
        Map<String, String> hashes = new HashMap<>();
        choice.result().stream()
                .flatMap(SubmissionResult::tests)
                .filter(test -> test.status() == Status.PASSED)
                .forEach(test -> hashes.put(test.name(), test.traceHash()));
        return hashes;
    }

    /** The texts of the Java files in {@code folder}, by their names, without the warm-up. */
    private static Map<String, String> sources(Map<String, byte[]> files, String folder) {
        Map<String, String> sources = new LinkedHashMap<>();
        files.forEach((path, content) -> {
            if (path.startsWith(folder)
                    && path.endsWith(".java")
                    && !("/" + path).endsWith("/" + SourceTree.WARM_UP_FILE)) {
                sources.put(
                        UntrustedText.printable(path.substring(folder.length())),
                        TextFile.decode(content).text());
            }
        });
        return sources;
    }
}
