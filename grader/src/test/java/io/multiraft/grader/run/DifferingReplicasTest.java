// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.Layer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that store different records fail in labs 2 to 4, although no client can see the difference. */
class DifferingReplicasTest {
    private static final String RESTARTS = "noCommandIsLostOrRepeatedUnderCrashesAndCompaction";

    @TempDir
    private Path home;

    @Test
    void aStoreMustReloadACounterThatItStores() {
        assertDifference(runCountingStore(""), "count");
    }

    /** The Gets with which the grader inspects the store are counted, too, but must leave no trace. */
    @Test
    void aStoreMayCacheACounterThatItReloads() {
        RunOutcome outcome = runCountingStore(
                "count = state.get(COUNT).map(bytes -> Long.parseLong(bytes.toStringUtf8())).orElse(0L);");

        assertThat(outcome.hasPassed()).as(outcome.message()).isTrue();
    }

    @Test
    void aConfigServerMustReloadACounterThatItStores() {
        PlantedBug bug = new PlantedBug(
                home,
                "aRestartedServerComputesTheSameConfigurationsAsTheOthers",
                "ConfigHistory",
                "void add\\(.*",
                "long count; $0 state.put(Keys.ofText(\"count\"), Keys.ofLong(++count));");

        assertDifference(bug.outcome, "count");
    }

    @Test
    void aLeaderMustNotForgetAPendingDeletionOutsideTheLog() {
        Design.Compiled design = Design.named("outbox")
                .with("Table", "Collections.unmodifiableNavigableMap(rows)", "rows")
                .with("OutboxServer", "onReply.accept(reply.getError(), Action.Verb.PURGED.with(outbox))", """
                        {
                            if (reply.getError() == TransferError.OK) ledger.fetched.rows().remove(outbox);
                            onReply.accept(reply.getError(), Action.Verb.PURGED.with(outbox));
                        }""")
                .compileIn(home);

        // on a scripted log, and in a whole cluster
        assertDifference(design.run("frozenCopiesAreDeletedWhenTheNextOwnerHasThem", 1, 5), "fetched/");
        assertDifference(design.run("theStorageDoesNotGrowHoweverOftenBucketsMove", 1, 1), "fetched/");
    }

    @Test
    void aLeaderMustNotWriteToTheReaderOfItsService() {
        Design.Compiled design = Design.named("outbox")
                .with(
                        "OutboxServer",
                        "cleaner.run();",
                        "new Folder(log.state(), \"led\").put(ByteString.EMPTY, ByteString.EMPTY);")
                .compileIn(home);

        assertDifference(design.run("commandsTakeEffectOnceInTheOwningGroupUnderRandomFaults", 1, 3), "led/");
    }

    private RunOutcome runCountingStore(String reload) {
        PlantedBug.write(home, "lab2", "Store", "public ExecutionResult execute\\(.*", """
                public void stateReplaced(StateReader state) { %s }
                private static final ByteString COUNT = ByteString.copyFromUtf8("count");
                private long count;
                $0 state.put(COUNT, ByteString.copyFromUtf8("" + ++count));
                """.formatted(reload));
        return new Design.Compiled(RunFixture.onReference(home, Layer.KV, Layer.usedBy("lab2"))).run(RESTARTS, 1, 6);
    }

    private static void assertDifference(RunOutcome outcome, String keyPrefix) {
        assertThat(outcome.message()).contains("State differently", "Under the key \"" + keyPrefix);
        assertThat(outcome.property()).isEqualTo(Property.DETERMINISM);
        assertThat(outcome.finding().reportedRules()).containsExactly("general.same-state");
    }
}
