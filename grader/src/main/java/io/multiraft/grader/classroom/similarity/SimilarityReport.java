// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.similarity;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.classroom.SubmissionResult;
import io.multiraft.grader.classroom.similarity.Fingerprints.Place;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.GradeReport.Status;
import io.multiraft.grader.sim.UntrustedText;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * How much code the submissions for a lab share with each other. Code of the skeleton does not count.
 *
 * @param pairs all pairs, the most similar one first
 * @param tooShort submissions with too little code of their own to be compared
 */
public record SimilarityReport(List<SimilarPair> pairs, List<String> tooShort) {
    private static final int MIN_FINGERPRINTS = 15;

    /**
     * Compares the stored code of all submissions.
     *
     * @param module folder of the lab's module in a repository, for example {@code lab1-raft}
     * @param home root of this repository, which contains the skeleton
     */
    public static SimilarityReport of(ResultFolder results, String lab, String module, Path home) {
        Set<Long> skeleton = new HashSet<>();
        javaFiles(studentPackage(home, module, lab))
                .forEach(file -> skeleton.addAll(Fingerprints.allHashes(FileAccess.read(file))));
        Map<String, Fingerprints> submissions = new TreeMap<>();
        List<String> tooShort = new ArrayList<>();
        for (String name : results.submissionNames(lab)) {
            Fingerprints fingerprints = new Fingerprints();
            Path folder = studentPackage(results.sources(lab).resolve(name), module, lab);
            javaFiles(folder)
                    .forEach(file -> fingerprints.add(
                            UntrustedText.printable(folder.relativize(file).toString()),
                            new String(FileAccess.readBytes(file), StandardCharsets.UTF_8),
                            skeleton));
            if (fingerprints.places().size() < MIN_FINGERPRINTS) {
                tooShort.add(name);
            } else {
                submissions.put(name, fingerprints);
            }
        }
        return new SimilarityReport(compareAll(submissions, traces(results, lab)), tooShort);
    }

    private static List<SimilarPair> compareAll(
            Map<String, Fingerprints> submissions, Map<String, Map<String, String>> traces) {
        List<SimilarPair> pairs = new ArrayList<>();
        submissions.forEach((first, code) -> submissions.forEach((second, otherCode) -> {
            if (first.compareTo(second) < 0) {
                pairs.add(compare(
                        first,
                        code,
                        second,
                        otherCode,
                        traces.getOrDefault(first, Map.of()),
                        traces.getOrDefault(second, Map.of())));
            }
        }));
        pairs.sort(Comparator.comparing(SimilarPair::similarity).reversed());
        return pairs;
    }

    private static SimilarPair compare(
            String first,
            Fingerprints code,
            String second,
            Fingerprints otherCode,
            Map<String, String> traces,
            Map<String, String> otherTraces) {
        List<Map.Entry<Long, Place>> shared = code.places().entrySet().stream()
                .filter(entry -> otherCode.places().containsKey(entry.getKey()))
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparing(Place::file).thenComparing(Place::firstLine)))
                .toList();
        int smaller = Math.min(code.places().size(), otherCode.places().size());
        List<String> compared =
                traces.keySet().stream().filter(otherTraces::containsKey).toList();
        return new SimilarPair(
                first,
                second,
                (double) shared.size() / smaller,
                SimilarPair.combine(
                        shared.stream().map(Map.Entry::getValue).toList(),
                        shared.stream()
                                .map(entry -> otherCode.places().get(entry.getKey()))
                                .toList()),
                (int) compared.stream()
                        .filter(test -> traces.get(test).equals(otherTraces.get(test)))
                        .count(),
                compared.size());
    }

    /** The median similarity of all pairs; 0 if there are none. */
    public double median() {
        return pairs.isEmpty() ? 0 : pairs.get(pairs.size() / 2).similarity();
    }

    /** By submission and test: the trace hash, if the submission has passed the test. */
    private static Map<String, Map<String, String>> traces(ResultFolder results, String lab) {
        Map<String, Map<String, String>> traces = new HashMap<>();
        for (SubmissionResult result : results.results(lab)) {
            Map<String, String> hashes = new HashMap<>();
            Optional.ofNullable(result.report()).stream()
                    .flatMap(report -> report.labs().stream())
                    .flatMap(each -> each.steps().stream())
                    .flatMap(step -> step.tests().stream())
                    .filter(test -> test.status() == Status.PASSED)
                    .forEach((GradeReport.Test test) -> hashes.put(test.name(), test.traceHash()));
            traces.put(result.submission(), hashes);
        }
        return traces;
    }

    private static Path studentPackage(Path repository, String module, String lab) {
        return repository.resolve(module).resolve("src/main/java/io/multiraft").resolve(lab);
    }

    private static List<Path> javaFiles(Path folder) {
        return FileAccess.filesIn(folder).stream()
                .filter(file -> file.toString().endsWith(".java"))
                .toList();
    }
}
