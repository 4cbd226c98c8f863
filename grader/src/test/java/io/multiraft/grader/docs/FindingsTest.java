// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every failure in a required step names its rule. */
class FindingsTest {
    private static final List<String> MODULES =
            List.of("engine/simulator", "engine/kit", "engine/runner", "lab1", "lab2", "lab3", "lab4");

    /** Methods that need no rule of their own. */
    private static final Set<String> EXEMPT = Set.of(
            // they take the words of a user's own test
            "Violation.unless",
            "SystemUnderTest.expect",
            "RaftNodeUnderTest.expect",
            "RaftNodeUnderTest.awaitAppendEntries",
            // they pass on an earlier finding
            "IsolatedWorkers.complete",
            "RebalancerInput.withRemark",
            "RepeatedCrashes.outcomeIfSkipped",
            // only optional steps use them
            "MembershipRules.change",
            "PreVoteRules.checkReply",
            "TxnHistoryChecker.check");

    private static final List<String> GARBAGE = List.of(
            "shard.value-kept",
            "shard.record-kept",
            "shard.too-much-data",
            "shard.too-much-without-buckets",
            "shard.storage-not-shrunk",
            "shard.delete-not-requested",
            "shard.delete-not-confirmed");

    /** Methods whose messages the search cannot follow, for example through a field, and the keys of these messages. */
    private static final Map<String, List<String>> INDIRECT = Map.ofEntries(
            Map.entry("IsolatedWorkers.execute", List.of("load.not-run")),
            Map.entry("WorkerPool.executeInWorker", List.of("load.not-run")),
            Map.entry("ScanResults.checkDeterminism", List.of("load.restricted")),
            Map.entry("KvHistoryChecker.checkLinearizable", List.of("history.impossible-result")),
            Map.entry(
                    "RaftCommitRules.checkStateMachine",
                    List.of(
                            "raft-spec.applies-while-applying",
                            "raft.installed-older-snapshot",
                            "raft-spec.state-lacks-command",
                            "raft-spec.state-is-mixed")),
            Map.entry(
                    "RaftFinalChecks.examine", List.of("raft-spec.read-unanswered", "raft-spec.read-unanswered-alone")),
            Map.entry(
                    "RaftProgressCheck.execute",
                    List.of(
                            "raft-spec.snapshot-starved",
                            "raft-spec.follower-starved",
                            "raft-spec.commit-starved",
                            "raft-spec.read-waits-for-ever",
                            "raft-spec.snapshot-open-under-traffic")),
            Map.entry("ReadChecker.checkReadsAreConfirmed", List.of("kv.read-not-confirmed")),
            Map.entry(
                    "ServiceJudge.inspect",
                    List.of(
                            "kv-spec.wrong-state",
                            "kv-spec.stale-application",
                            "kv-spec.scan-begins-early",
                            "kv-spec.scan-omits-start")),
            Map.entry("HandoverRun.awaitCopyGone", GARBAGE),
            Map.entry("ShardCluster.expectHandedOverDataDeleted", GARBAGE),
            Map.entry("ShardRun.awaitDeletion", GARBAGE),
            Map.entry("ShardDeletionChecks.awaitDeleteRequests", List.of("shard-spec.neighbour-keeps-copy")),
            Map.entry("ShardRoutingChecks.writeAllKeys", List.of("shard-task.foreign-key-in-range")),
            Map.entry("ShardHandoverChecks.awaitSettled", List.of("shard-spec.not-settled")));

    @Test
    void theMessageOfEachCheckNamesARule() throws IOException {
        List<Path> files = GraderSources.files("java/(?!io/multiraft/grader/tests/(own|hidden)/).*\\.java").stream()
                .filter(file -> MODULES.stream()
                        .anyMatch(module -> file.startsWith(GraderSources.HOME.resolve("grader/" + module))))
                .toList();

        assertThat(ChecksWithoutRules.in(files, method -> EXEMPT.contains(method) || INDIRECT.containsKey(method)))
                .as("checks whose message needs [rules] in the catalogue")
                .isEmpty();
        assertThat(INDIRECT.values().stream().flatMap(List::stream))
                .noneMatch(key -> Catalogue.find(key).orElseThrow().rules().isEmpty());
    }

    @Test
    void aMessageWithoutARuleIsFoundInABranchAndThroughAParameter(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("Example.java");
        FileAccess.write(file, """
                class Example {
                    void fail(Property property, Text facts) { throw new Violation(property, facts.asSentence()); }
                    void named() { fail(PROTOCOL, Text.of("config.arguments-modified")); }
                    void crashed() { fail(CRASH, Text.of("config.missing")); }
                    void unnamed(boolean isFirst) {
                        Text facts = Text.of(isFirst ? "config.arguments-modified" : "config.missing");
                        fail(PROTOCOL, facts);
                    }
                }""");

        assertThat(ChecksWithoutRules.in(List.of(file), method -> false))
                .containsExactly("Example.unnamed [config.missing]");
    }

    @Test
    void aGeneralRuleIsReportedOnlyIfThereIsNoRuleOfAStep() {
        Text symptom = Text.of("run.not-reproducible");
        Finding general = new Finding(Property.DETERMINISM, symptom);
        Finding both = new Finding(Property.DETERMINISM, Text.sentences(symptom, Text.of("config.arguments-modified")));

        assertThat(general.reportedRules()).containsExactly("general.deterministic");
        assertThat(general.rules()).isEmpty();
        assertThat(new Finding(Property.CRASH, Text.verbatim("it threw")).reportedRules())
                .containsExactly("general.returns");
        assertThat(both.reportedRules()).containsExactly("3A.5");
        assertThat(both.kind()).isEqualTo("config.arguments-modified");
    }
}
