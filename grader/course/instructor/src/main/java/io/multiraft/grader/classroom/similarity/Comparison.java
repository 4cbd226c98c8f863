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
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the stored code of the submissions for a lab with each other. Code of the skeleton does not count, and the
 * submission of a team counts once.
 */
final class Comparison {
    private static final int MIN_FINGERPRINTS = 15;

    /** The median is found in a histogram with this many steps. */
    private static final int STEPS = 10_000;

    /** {@code similarity} is the fraction of the smaller submission that the other one also contains. */
    private record Candidate(int first, int second, double similarity) {}

    private static final Comparator<Candidate> MOST_SIMILAR_FIRST = Comparator.comparingDouble(Candidate::similarity)
            .reversed()
            .thenComparingInt(Candidate::first)
            .thenComparingInt(Candidate::second);

    private final List<String> labs;
    private final Set<Long> skeleton = new HashSet<>();
    private final long[] histogram = new long[STEPS + 1];

    /** Compares the packages of these {@code labs}. {@code home} is the repository that has their skeletons. */
    Comparison(List<String> labs, Path home) {
        this.labs = labs;
        for (String lab : labs) {
            Map<String, String> given = sources(FileAccess.readAll(home.resolve(StudentCode.folderOf(lab))), "");
            Iterables.concat(given.values(), Start.entryPoints(lab).values())
                    .forEach(source -> skeleton.addAll(Fingerprints.allHashes(source)));
        }
    }

    /** Compares all {@code choices}, and describes the {@code top} most similar pairs. Call it only once. */
    SimilarityReport of(Collection<Choice> choices, int top) {
        Set<String> teams = new HashSet<>();
        List<Choice> all = choices.stream()
                .filter(choice -> choice.team() == null || teams.add(choice.team()))
                .toList();
        List<long[]> hashes = new ArrayList<>(all.parallelStream()
                .map(choice -> fingerprints(choice).hashes())
                .toList());
        List<Choice> compared = new ArrayList<>();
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
        List<SimilarPair> mostSimilar = mostSimilar(hashes, (int) Math.clamp(top, 0L, pairs)).stream()
                .map(pair -> describe(compared.get(pair.first()), compared.get(pair.second()), pair.similarity()))
                .toList();
        return new SimilarityReport(mostSimilar, pairs, median(pairs), tooShort);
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

    private SimilarPair describe(Choice first, Choice second, double similarity) {
        Map<String, String> ownTraces = traces(first);
        Map<String, String> otherTraces = traces(second);
        return new SimilarPair(
                first.submission(),
                second.submission(),
                similarity,
                SimilarPair.sharedBy(
                        fingerprints(first).places(), fingerprints(second).places()),
                Sets.intersection(ownTraces.entrySet(), otherTraces.entrySet()).size(),
                Sets.intersection(ownTraces.keySet(), otherTraces.keySet()).size());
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
