// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.PatchedReference;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.Purpose;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Grades real code on a student's correct Raft, whose runs differ from those of the reference. */
@Tag("release")
class RareBugsTest {
    private static final int MIN_SEEDS = 10;
    private static final int MAX_SEEDS = 60;

    private final Path home = LabHome.path();
    private final Map<Path, String> patched = new HashMap<>();
    private final Set<Property> violated = EnumSet.noneOf(Property.class);

    @TempDir
    private Path student;

    @Test
    void aRarelyLostWriteIsNeverForgiven() throws BadPatchException {
        apply(PatchFile.Kind.VARIANT, "no-op-at-election");
        apply(PatchFile.Kind.MUTANT, "sg-57-delete-removes-newer-data");
        write(Layer.RAFT, Layer.SHARD);
        assertThatViolationsStand("previousOwnersDeleteTheirCopiesUnderRandomFaults", 4);
    }

    @Test
    void aRarelyRepeatedCommandIsNeverForgiven() throws BadPatchException {
        apply(PatchFile.Kind.VARIANT, "announces-commit-immediately");
        write(Layer.RAFT, Layer.KV);
        Path client = SourceTree.ofStudent(student, Layer.KV).folder().resolve("Client.java");
        String bug = "if (context.nowMicros() % 997 == 7) pending.sequence = ++lastSequence;";
        FileAccess.write(client, FileAccess.read(client).replaceFirst("void attemptTimedOut\\(.*\\{", "$0" + bug));
        assertThatViolationsStand("commandsTakeEffectOnceUnderRandomFaults", 0);
    }

    @Test
    void aRaftThatSendsEntriesOnlyWithHeartbeatsHasFullMarksInLab2() throws BadPatchException {
        apply(PatchFile.Kind.VARIANT, "entries-at-heartbeats");
        write(Layer.RAFT, Layer.KV);
        GradeReport report = grade("lab2", 0, ImplementationChoice.all(student.toString()), 1);
        assertThat(report.score()).isEqualTo(100);
        assertThat(report.notes()).anyMatch(note -> note.contains("your raft layer makes the difference"));
    }

    /** The bug must be so rare that, with some seed, it shows on the student's Raft and not on the reference's. */
    private void assertThatViolationsStand(String test, long runs) {
        ImplementationChoice own = ImplementationChoice.all(student.toString());
        boolean hasEscapedOnReference = false;
        for (int seed = 1; seed <= (hasEscapedOnReference ? MIN_SEEDS : MAX_SEEDS); seed++) {
            GradeReport report = grade(test, runs, own, seed);
            assertThat(report.layers()).containsEntry("raft", student.toString());
            if (!violated.isEmpty()) {
                assertThat(report.score())
                        .as("seed %d has violated %s", seed, violated)
                        .isZero();
                hasEscapedOnReference = hasEscapedOnReference
                        || grade(test, runs, own.with(Layer.RAFT, "reference"), seed)
                                .hasFullMarks();
            }
        }
        assertThat(hasEscapedOnReference).as("the bug is rare").isTrue();
    }

    private GradeReport grade(String target, long runs, ImplementationChoice code, long seed) {
        violated.clear();
        GradingProgress progress = new GradingProgress() {
            @Override
            public void advanced(long completed, long total, long events) {}

            @Override
            public void failed(TestCase test, Finding finding) {
                violated.add(finding.property());
            }
        };
        Selection selection =
                Selection.of(RunFixture.CATALOGUE.select(List.of(target))).withRandomRuns(runs);
        GradingRequest request = GradingRequest.of(home, Purpose.PRACTICE, code, selection);
        return Grading.execute(request.with(RunSeeds.from(seed)), progress).report();
    }

    private void apply(PatchFile.Kind kind, String id) throws BadPatchException {
        PatchRepository all =
                kind == PatchFile.Kind.MUTANT ? PatchRepository.mutants(home) : PatchRepository.variants(home);
        PatchRepository.Entry entry = all.select(List.of(id)).get(0);
        new PatchedReference(home)
                .changedFiles(PatchFile.read(entry.file(), kind), entry.lab())
                .forEach((file, text) -> patched.put(home.resolve(file), text));
    }

    /** Writes the patched reference of these layers as the student's code. */
    private void write(Layer... layers) {
        for (Layer layer : layers) {
            for (Path file : SourceTree.of(home, "reference", layer).files()) {
                FileAccess.write(
                        SourceTree.ofStudent(student, layer).folder().resolve(file.getFileName()),
                        patched.getOrDefault(file, FileAccess.read(file))
                                .replace("io.multiraft.solutions.", "io.multiraft."));
            }
        }
    }
}
