// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static io.multiraft.grader.text.Language.CHINESE;
import static io.multiraft.grader.text.Language.ENGLISH;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.course.RuleKind;
import io.multiraft.grader.mutants.BadPatchException;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.run.TestCase;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Catalogue;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The handouts are the only source of the rules, and everything that names a rule agrees with them. */
class RulesTest {
    static final List<Rule> RULES = LabStep.ALL.stream()
            .flatMap(step -> step.rules().stream())
            .map(Rule::new)
            .toList();

    @Test
    void eachStepHasTestsAndRules() {
        assertThat(new TestCatalogue().all().stream().map(TestCase::step).distinct())
                .containsExactlyInAnyOrderElementsOf(LabStep.namesOf(LabStep.ALL));
        assertThat(LabStep.ALL).noneMatch(step -> step.rules().isEmpty());
    }

    @Test
    void findingsTestsAndMutantsNameOnlyRulesThatAHandoutStates() throws BadPatchException {
        GraderSources.catalogue().forEach((key, entry) -> assertAreStated(entry.rules(), key));
        new TestCatalogue().allWithChecks().forEach(test -> assertAreStated(test.rules(), test.name()));
        LabDescription.ALL.forEach(lab -> assertAreStated(lab.bookkeepingRules(), lab.name()));
        for (PatchRepository.Entry entry :
                PatchRepository.mutants(GraderSources.HOME).all()) {
            assertAreStated(PatchFile.read(entry.file(), PatchFile.Kind.MUTANT).rules(), entry.id());
        }
    }

    private static void assertAreStated(List<String> rules, String namedBy) {
        assertThat(rules)
                .as("%s names a rule that no handout has: end its sentence with <sub>RULE, KIND</sub>", namedBy)
                .allMatch(rule -> Rule.find(rule).isPresent());
    }

    @Test
    void aQuestionOfABugHuntHasAnAnswerAndARule() {
        for (LabDescription lab : LabDescription.ALL) {
            String prefix = lab.name() + ".rule.";
            assertThat(Catalogue.area(lab.name()).keySet().stream().filter(key -> key.startsWith(prefix)))
                    .hasSameElementsAs(RULES.stream()
                            .filter(rule -> rule.step().orElseThrow().lab().equals(lab.name()) && rule.isExplained())
                            .flatMap(rule ->
                                    List.of(".question", ".answer").stream().map(part -> prefix + rule.id() + part))
                            .toList());
        }
    }

    @Test
    void aRuleHasTheWordsTheKindAndTheTaskOfItsHandout() {
        Rule rule = new Rule("3A.3");

        assertThat(rule.words(ENGLISH)).isEqualTo("Without groups, all buckets become Config.UNASSIGNED.");
        assertThat(rule.words(CHINESE)).isEqualTo("没有分组时，所有桶都变为 Config.UNASSIGNED。");
        assertThat(rule.kind()).isEqualTo(RuleKind.INTERFACE);
        assertThat(rule.task().map(LabTask::name)).contains("3Atask1");
        assertThat(new Rule("general.progress").section()).endsWith("#general-rules");
        assertThat(List.of("3A.77", "9Z.1", "general.none", ""))
                .noneMatch(id -> Rule.find(id).isPresent());
    }

    @Test
    void aRuleComesWithItsTableAndItsLimits() {
        assertThat(new Rule("1B.16").limits(ENGLISH)).anyMatch(limit -> limit.contains("1 MiB"));
        assertThat(new Rule("2B.1").table(ENGLISH))
                .extracting(row -> row.get(0))
                .contains("equal", "lower");
        assertThat(List.of("2A.operations", "3B.10", "4A.shard-client", "4B.status"))
                .allMatch(id -> new Rule(id).table(ENGLISH).size() > 4);
    }

    @Test
    void aRuleIsQuotedWithItsDetailsAndWithoutTheTableOfItsNeighbour() {
        Rule rule = new Rule("3B.12");

        assertThat(rule.words(ENGLISH)).startsWith("Record a refusal in the client's session. Without the record,");
        assertThat(rule.words(CHINESE)).startsWith("拒绝也要记入客户端的会话。不记的话，");
        assertThat(rule.table(ENGLISH)).isEmpty();
    }

    @Test
    void aQuotedRulePointsToNothingThatTheReportLacks() {
        assertThat(RULES)
                .allSatisfy(rule -> assertThat(rule.words(ENGLISH))
                        .as(rule.id())
                        .doesNotContainPattern("\\b(table|diagram|picture|(this|next|previous) task)\\b"));
    }

    @Test
    void eachRuleIsQuotedWholeInBothLanguages() {
        for (Rule rule : RULES) {
            assertThat(rule.words(ENGLISH)).as(rule.id()).matches("(?!.*(<sub>|\\]\\())[^|*`]+[.)]");
            assertThat(rule.words(CHINESE)).as(rule.id()).matches("(?!.*(<sub>|\\]\\())[^|*`]+[。）]");
            assertThat(rule.table(CHINESE)).as(rule.id()).hasSameSizeAs(rule.table(ENGLISH));
            assertThat(rule.limits(CHINESE)).as(rule.id()).hasSameSizeAs(rule.limits(ENGLISH));
        }
    }

    @Test
    void aFailureIsOnlyWasteIfARuleOfCostExplainsIt() {
        assertThat(RuleKind.isOnlyCost(Property.PROTOCOL, List.of("1B.16"))).isTrue();
        assertThat(RuleKind.isOnlyCost(Property.RPC_BUDGET, List.of("1B.11", "1B.15")))
                .isTrue();
        assertThat(RuleKind.isOnlyCost(Property.DURABILITY, List.of("1C.3", "1D.1")))
                .isFalse();
        assertThat(RuleKind.isOnlyCost(Property.RPC_BUDGET, List.of("general.resources")))
                .isFalse();
        assertThat(RuleKind.isOnlyCost(Property.SIZE_BUDGET, List.of())).isFalse();
    }
}
