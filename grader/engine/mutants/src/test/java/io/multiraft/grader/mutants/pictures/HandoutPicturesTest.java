// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchedReference;
import io.multiraft.grader.text.Language;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The pictures of the handouts show what mutants really do. With {@code -Dhandouts=update}, this test draws them. */
@Tag("ci")
class HandoutPicturesTest {
    private static final Path HOME = Implementations.home();

    /** {@code script} returns whether the failure has occurred. */
    record Picture(String step, String mutant, String columns, Predicate<DrawnRun> script) {
        DrawnRun newRun(CompiledLayers code) {
            return new DrawnRun(new Implementations(code), List.of(columns.split(" ")));
        }

        @Override
        public String toString() {
            return step + " " + mutant;
        }
    }

    static final List<Picture> PICTURES = List.of(
            raft("1A", "re-01-vote-ignores-votedfor", RaftFailures::twoLeaders),
            raft("1B", "rr-01-commit-old-term-by-counting", RaftFailures::figure8),
            raft("1C", "rp-01-votedfor-not-persisted", RaftFailures::forgottenVote),
            raft("1D", "rs-17-leader-sends-no-snapshot", RaftFailures::followerNeverCatchesUp),
            raft("1E", "pv-24-sender-raises-term", RaftFailures::returningServerDeposesLeader),
            raft("1F", "lt-01-timeout-now-too-early", RaftFailures::transferToLaggingServer),
            raft("1G", "mc-01-two-changes-at-once", RaftFailures::disjointMajorities),
            store("2A", "kl-01-follower-reads", "c1 n1 n2 c2", StoreFailures::readFromFollower),
            store("2B", "kd-07-compare-lt", "c1 n1 c2", StoreFailures::repeatedPut),
            store("2C", "ks-01-snapshot-omits-sessions", "c1 n1 n2", StoreFailures::snapshotWithoutSessions),
            store("2D", "kl-02-leader-local-read", "c1 n1 n2 c2", StoreFailures::readFromDeposedLeader),
            config("3A", "cs-02-round-robin-reassign", "g1 g2 g3", ConfigFailures::needlessMoves),
            config("3B", "cs-16-compute-at-propose", "c1 n1 c2", ConfigFailures::lostJoin),
            config("3C", "cs-17-snapshot-drops-history", "c1 n1 g1", ConfigFailures::lostHistory),
            shard("4A", "sb-10-trusts-client-config-version", "c2 g1 g2 c1", ShardFailures::writeToWrongGroup),
            shard("4B", "sm-13-bucket-sent-too-early", "c1 g1 g2 c2", ShardFailures::writeLostInHandover),
            shard("4C", "sm-20-no-partial-serving", "g1 g2 c1", ShardFailures::oneBucketBlocksAll),
            shard("4D", "sg-56-deletion-scheduled-with-first-chunk", "g1 g2", ShardFailures::copyDeletedTooEarly),
            txn("4E", "tx-01-failure-keeps-writes", "c1 g1 c2", TxnFailures::failedTransactionWrites),
            txn("4F", "tx-17-plain-get-ignores-locks", "c1 g1 g2 c2", TxnFailures::halfOfATransferIsVisible),
            txn("4G", "tx-40-bucket-aborts-alone", "c1 g1 g2 c2", TxnFailures::halfOfATransferIsLost));

    private static Picture raft(String step, String mutant, Predicate<RaftFailures> script) {
        return new Picture(step, mutant, "n1 n2 n3", run -> script.test(new RaftFailures(run)));
    }

    private static Picture store(String step, String mutant, String columns, Predicate<StoreFailures> script) {
        return new Picture(step, mutant, columns, run -> script.test(new StoreFailures(run)));
    }

    private static Picture config(String step, String mutant, String columns, Predicate<ConfigFailures> script) {
        return new Picture(step, mutant, columns, run -> script.test(new ConfigFailures(run)));
    }

    private static Picture shard(String step, String mutant, String columns, Predicate<ShardFailures> script) {
        return new Picture(step, mutant, columns, run -> script.test(new ShardFailures(run)));
    }

    private static Picture txn(String step, String mutant, String columns, Predicate<TxnFailures> script) {
        return new Picture(step, mutant, columns, run -> script.test(new TxnFailures(run)));
    }

    @ParameterizedTest
    @FieldSource("PICTURES")
    void aPictureShowsAFailureThatOnlyItsMutantHas(Picture picture, @TempDir Path folder) throws BadPatchException {
        String lab = LabStep.named(picture.step()).lab();
        CompiledLayers code = reference(lab);
        assertThat(picture.script().test(picture.newRun(code)))
                .as("the reference fails in %s", picture)
                .isFalse();

        Path patch = HOME.resolve("grader/" + lab + "/src/test/mutants/" + picture.mutant() + ".patch");
        for (CompiledPackage patched :
                new PatchedReference(HOME).compile(PatchFile.read(patch, PatchFile.Kind.MUTANT), lab, folder)) {
            code = code.with(patched);
        }
        DrawnRun run = picture.newRun(code);
        boolean hasFailed = picture.script().test(run);
        assertThatFilesShow(picture.step().toLowerCase(Locale.ROOT), run.diagram::toSvg);
        assertThat(hasFailed).as("the mutant fails in %s", picture).isTrue();
    }

    @Test
    void theReferenceCommitsTheTransferInThePicture() {
        DrawnRun run = new DrawnRun(new Implementations(reference("lab4")), List.of("c1", "g1", "g2", "c2"));
        assertThat(new TxnFailures(run).transferCommits()).isTrue();
        assertThatFilesShow("commit", language -> run.diagram.toSvg(language, /* endsInFailure= */ false));
    }

    @Test
    void theHistoriesHaveTheVerdictsOfTheChecker() {
        assertThatFilesShow("histories", HistoriesPicture::toSvg);
    }

    private static CompiledLayers reference(String lab) {
        return new LayerCompiler(HOME).compile(ImplementationChoice.all("reference"), Layer.usedBy(lab));
    }

    private static void assertThatFilesShow(String name, Function<Language, String> svg) {
        for (Language language : Language.values()) {
            Path file = HOME.resolve("docs/images/handouts/" + name + language.suffix() + ".svg");
            if ("update".equals(System.getProperty("handouts"))) {
                FileAccess.write(file, svg.apply(language));
            }
            assertThat(TextFile.read(file))
                    .as("to draw %s again, run this test with -Dhandouts=update", file)
                    .isEqualTo(svg.apply(language));
        }
    }
}
