// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import io.multiraft.grader.classroom.Choice;
import io.multiraft.grader.classroom.GradedAssignment;
import io.multiraft.grader.classroom.Revision;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.similarity.SimilarPair.LineRange;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.skeleton.Start;
import io.multiraft.grader.submission.StudentCode;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * How much code the submissions for a lab share with each other. Code of the skeleton does not count, and the
 * submission of a team counts once.
 *
 * @param pairs the most similar pairs, the most similar one first
 * @param comparedPairs the number of all pairs
 * @param median the median similarity of all pairs; 0 if there are none
 * @param tooShort submissions with too little code of their own to be compared
 */
public record SimilarityReport(List<SimilarPair> pairs, long comparedPairs, double median, List<String> tooShort) {
    private static final int MIN_FINGERPRINTS = 15;

    /** The median is found in a histogram with this many steps. */
    private static final int STEPS = 10_000;

    private record Candidate(int first, int second, double similarity) {}

    private static final Comparator<Candidate> MOST_SIMILAR_FIRST = Comparator.comparingDouble(Candidate::similarity)
            .reversed()
            .thenComparingInt(Candidate::first)
            .thenComparingInt(Candidate::second);

    /**
     * Compares the stored code of all submissions.
     *
     * @param labs the labs whose packages are compared
     * @param home root of this repository, which contains the skeleton
     * @param top the number of pairs to describe
     */
    public static SimilarityReport of(
            GradedAssignment record, List<String> labs, SortedMap<String, Choice> choices, Path home, int top) {

        Set<Long> skeleton = new HashSet<>();
        for (String lab : labs) {
            sources(FileAccess.readAll(home.resolve(StudentCode.folderOf(lab))), "")
                    .values()
                    .forEach(source -> skeleton.addAll(Fingerprints.allHashes(source)));
            Start.entryPoints(lab).values().forEach(source -> skeleton.addAll(Fingerprints.allHashes(source)));
        }
        Function<String, Fingerprints> fingerprints = name -> {
            Fingerprints found = new Fingerprints();
            List<Revision> revisions = choices.get(name).attempt().revisions();
            if (revisions.isEmpty()) {
                return found;
            }
            SortedMap<String, byte[]> code =
                    record.store().code(revisions.getLast().code());
            for (String lab : labs) {
                sources(code, StudentCode.folderOf(lab)).forEach((file, source) -> found.add(file, source, skeleton));
            }
            return found;
        };
        List<String> all = onePerTeam(choices.values());
        List<long[]> hashes =
                all.parallelStream().map(fingerprints).map(Fingerprints::hashes).toList();
        Map<Boolean, List<Integer>> byLength = IntStream.range(0, all.size())
                .boxed()
                .collect(Collectors.partitioningBy(i -> hashes.get(i).length >= MIN_FINGERPRINTS));
        List<String> names = byLength.get(true).stream().map(all::get).toList();
        long[] histogram = new long[STEPS + 1];
        List<SimilarPair> pairs =
                mostSimilar(byLength.get(true).stream().map(hashes::get).toList(), top, histogram).stream()
                        .map(pair -> describe(
                                names.get(pair.first()),
                                names.get(pair.second()),
                                pair.similarity(),
                                fingerprints,
                                name -> traces(choices.get(name))))
                        .toList();
        long compared = (long) names.size() * (names.size() - 1) / 2;
        return new SimilarityReport(
                pairs,
                compared,
                median(histogram, compared),
                byLength.get(false).stream().map(all::get).toList());
    }

    private static List<String> onePerTeam(Collection<Choice> choices) {
        Set<String> teams = new HashSet<>();
        return choices.stream()
                .filter(choice -> choice.arrival().team() == null
                        || teams.add(choice.arrival().team()))
                .map(Choice::submission)
                .toList();
    }

    /** Also counts the similarities of all pairs in {@code histogram}. */
    private static List<Candidate> mostSimilar(List<long[]> hashes, int top, long[] histogram) {
        FingerprintIndex index = new FingerprintIndex(hashes);
        PriorityQueue<Candidate> best = new PriorityQueue<>(MOST_SIMILAR_FIRST.reversed());
        for (int second = 0; second < hashes.size(); second++) {
            int[] shared = index.sharedWithEarlier(second);
            for (int first = 0; first < second; first++) {
                double similarity =
                        (double) shared[first] / Math.min(hashes.get(first).length, hashes.get(second).length);
                histogram[(int) (similarity * STEPS)]++;
                if (best.size() < top
                        || (top > 0 && similarity >= best.element().similarity())) {
                    best.add(new Candidate(first, second, similarity));
                    if (best.size() > top) {
                        best.remove();
                    }
                }
            }
        }
        return best.stream().sorted(MOST_SIMILAR_FIRST).toList();
    }

    private static double median(long[] histogram, long pairs) {
        long above = 0;
        for (int step = STEPS; step > 0; step--) {
            above += histogram[step];
            if (above > pairs / 2) {
                return (double) step / STEPS;
            }
        }
        return 0;
    }

    private static SimilarPair describe(
            String first,
            String second,
            double similarity,
            Function<String, Fingerprints> fingerprints,
            Function<String, Map<String, String>> traces) {
        Map<Long, LineRange> otherPlaces = fingerprints.apply(second).places();
        List<Map.Entry<Long, LineRange>> shared = fingerprints.apply(first).places().entrySet().stream()
                .filter(entry -> otherPlaces.containsKey(entry.getKey()))
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparing(LineRange::file).thenComparing(LineRange::firstLine)))
                .toList();
        Map<String, String> ownTraces = traces.apply(first);
        Map<String, String> otherTraces = traces.apply(second);
        List<String> compared =
                ownTraces.keySet().stream().filter(otherTraces::containsKey).toList();
        return new SimilarPair(
                first,
                second,
                similarity,
                SimilarPair.combine(
                        shared.stream().map(Map.Entry::getValue).toList(),
                        shared.stream()
                                .map(entry -> otherPlaces.get(entry.getKey()))
                                .toList()),
                (int) compared.stream()
                        .filter(test -> ownTraces.get(test).equals(otherTraces.get(test)))
                        .count(),
                compared.size());
    }

    /** By test: the trace hash, if the submission has passed the test. */
    private static Map<String, String> traces(Choice choice) {
        Map<String, String> hashes = new HashMap<>();
        choice.result().map(SubmissionResult::report).stream()
                .flatMap(report -> report.labs().stream())
                .flatMap(each -> each.steps().stream())
                .flatMap(step -> step.tests().stream())
                .filter(test -> test.status() == Status.PASSED)
                .forEach((GradeReport.Test test) -> hashes.put(test.name(), test.traceHash()));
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
