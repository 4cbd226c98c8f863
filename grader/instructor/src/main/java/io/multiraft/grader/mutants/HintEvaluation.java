// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.fasterxml.jackson.annotation.JsonValue;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.report.PrimaryFailure;
import io.multiraft.grader.report.TestKind;
import io.multiraft.grader.run.RunOutcome;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.text.Text;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Checks the first hint that a student with the bug of a mutant gets: the one for its step's {@link PrimaryFailure}. */
public final class HintEvaluation {
    /** At least this share of the hints must be right. */
    private static final double MIN_RIGHT_SHARE = 0.9;

    /** How well a hint fits a mutant. */
    public enum Fit {
        /** It cites a rule that the mutant breaks. */
        RIGHT,
        /** It cites no rule. */
        UNSPECIFIC,
        /** It cites only rules that the mutant does not break. */
        WRONG,
        /** No test of the mutant's step fails, or the patch is invalid. */
        NO_HINT;

        /** How {@code hint} fits a bug that breaks {@code rules}. */
        public static Fit of(Hint hint, List<String> rules) {
            return hint.cites().isEmpty() ? UNSPECIFIC : Collections.disjoint(hint.cites(), rules) ? WRONG : RIGHT;
        }

        @Override
        @JsonValue
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The first hint for a mutant. Without a hint, everything after {@code fit} is null.
     *
     * @param rules the rules that the mutant breaks
     * @param cites the rules that the hint cites
     */
    public record Result(
            String id,
            String lab,
            String step,
            List<String> rules,
            Fit fit,
            String test,
            Property property,
            Text facts,
            String hint,
            List<String> cites) {}

    /** The results for all mutants. */
    public record Report(List<Result> hints) {
        /** The number of hints with this fit. */
        public long count(Fit fit) {
            return hints.stream().filter(result -> result.fit == fit).count();
        }

        /** Whether most hints are right, and the others make no claim. */
        public boolean meetsGoal() {
            return count(Fit.RIGHT) >= MIN_RIGHT_SHARE * hints.size()
                    && count(Fit.RIGHT) + count(Fit.UNSPECIFIC) == hints.size();
        }
    }

    private record FailedTest(TestCase test, Finding finding) {
        int distanceFromCause() {
            return PrimaryFailure.distanceFromCause(finding.property());
        }
    }

    private HintEvaluation() {}

    /** Evaluates the mutant in {@code entry}. */
    public static Result evaluate(PatchRunner runner, PatchRepository.Entry entry) {
        try {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.MUTANT);
            CompiledLayers classes = runner.compile(entry, patch);
            List<TestCase> tests = runner.tests(entry, patch).stream()
                    .filter(test -> test.step().equals(patch.step()))
                    .toList();
            for (TestKind kind : TestKind.values()) {
                Optional<FailedTest> failed = primaryFailure(
                        runner,
                        tests.stream().filter(test -> test.kind() == kind).toList(),
                        classes);
                if (failed.isPresent()) {
                    return result(entry, patch, failed.get());
                }
            }
            return withoutHint(entry, patch.step(), patch.rules());
        } catch (BadPatchException e) {
            return withoutHint(entry, "", List.of());
        }
    }

    private static Optional<FailedTest> primaryFailure(
            PatchRunner runner, List<TestCase> tests, CompiledLayers classes) {
        FailedTest closest = null;
        for (TestCase test : tests) {
            if ((closest == null || closest.distanceFromCause() > 0)
                    && runner.run(test, 0, test.runs(), classes) instanceof RunOutcome.Failure failure) {
                FailedTest failed = new FailedTest(test, failure.finding());
                closest =
                        closest == null || failed.distanceFromCause() < closest.distanceFromCause() ? failed : closest;
            }
        }
        return Optional.ofNullable(closest);
    }

    private static Result result(PatchRepository.Entry entry, PatchFile patch, FailedTest failed) {
        Finding finding = failed.finding();
        Hint hint = Hints.forFinding(finding, patch.step(), failed.test().name());
        return new Result(
                entry.id(),
                entry.lab(),
                patch.step(),
                patch.rules(),
                Fit.of(hint, patch.rules()),
                failed.test().name(),
                finding.property(),
                finding.facts(),
                hint.id(),
                hint.cites());
    }

    private static Result withoutHint(PatchRepository.Entry entry, String step, List<String> rules) {
        return new Result(entry.id(), entry.lab(), step, rules, Fit.NO_HINT, null, null, null, null, null);
    }
}
