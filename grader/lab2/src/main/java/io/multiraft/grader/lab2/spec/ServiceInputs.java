// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Maps;
import io.multiraft.grader.campaign.Dimensions;
import io.multiraft.grader.campaign.Situation;
import io.multiraft.grader.lab2.spec.KvDimensions.LogSize;
import io.multiraft.grader.lab2.spec.ServiceModelTest.Checks;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.spec.RandomSteps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the steps and the situation of each {@link ServiceModelTest}. {@link io.multiraft.grader.spec} defines the terms. */
public final class ServiceInputs {
    private static final int RANDOM_INPUTS_OF_STAGE = 64;

    private static final Map<ServiceTestProfile, Dimensions> DIMENSIONS =
            Maps.toMap(List.of(ServiceTestProfile.values()), ServiceTestProfile::dimensions);

    private ServiceInputs() {}

    /** The random steps that belong to {@code seed}. */
    public static RandomSteps<?> random(ServiceTestProfile profile, Implementations code, long seed) {
        Situation drawn = DIMENSIONS.get(profile).draw(seed);
        return new RandomSteps<>(
                        ServiceStepGenerator.drawSteps(profile, drawn, seed),
                        ServiceSituation.complete(drawn),
                        ServiceSituation.PLAIN_VALUES,
                        situation -> {
                            Checks checks =
                                    situation.get(ServiceSituation.EXAMPLE) ? Checks.STATES : Checks.EXAMINATION;
                            return new ServiceModelTest(profile, Optional.empty(), situation, checks, code, seed);
                        })
                .withExamples(ServiceCases.examples(profile));
    }

    /** The cases that belong to the run with this seed. */
    public static Stream<RandomSteps<?>> cases(ServiceTestProfile profile, Implementations code, long seed) {
        return ServiceCases.ofRun(profile, seed).map(steps -> ofCase(profile, Optional.empty(), steps, code, seed));
    }

    /** The case that goes through the rules of the task that leads to {@code stage}. Nothing happens after its last step. */
    public static RandomSteps<?> ofTask(ServiceStage stage, Implementations code, long seed) {
        Situation situation = stage.restrict(ServiceCases.SITUATION
                .with(KvDimensions.SCOPES, stage == ServiceStage.SCOPES)
                .with(KvDimensions.LOG, stage == ServiceStage.COMPACTION ? LogSize.SHORT : LogSize.UNLIMITED));
        return withStates(stage, situation, ServiceCases.ofTask(stage), code, seed);
    }

    /** The {@link ServiceRuleCases} of that task, with plain keys and ids and with those that are easily confused. */
    public static List<RandomSteps<?>> ofRules(ServiceStage stage, Implementations code, long seed) {
        List<RandomSteps<?>> inputs = new ArrayList<>();
        for (boolean isPlain : List.of(true, false)) {
            for (List<ServiceStep> steps : ServiceRuleCases.of(stage)) {
                Situation situation = ServiceCases.SITUATION
                        .with(KvDimensions.SCOPES, changesScopes(steps))
                        .with(ServiceSituation.PLAIN_KEYS, isPlain)
                        .with(ServiceSituation.PLAIN_IDS, isPlain);
                inputs.add(withStates(stage, stage.restrict(situation), steps, code, seed));
            }
        }
        return inputs;
    }

    private static boolean changesScopes(List<ServiceStep> steps) {
        return steps.stream().anyMatch(ServiceStep.ChangeScope.class::isInstance);
    }

    /** Cases in which a session stores a reply with a length at which a varint or a byte rolls over. */
    public static List<RandomSteps<?>> withLongReplies(Implementations code, long seed) {
        return Stream.of(125, 126, 253, 256, 16_384, 65_536)
                .map(bytes -> ServiceCases.SITUATION.with(KvDimensions.VALUE_BYTES, bytes))
                .<RandomSteps<?>>map(situation -> withStates(
                        ServiceStage.SCOPES, situation, ServiceCases.theLongestReplyIsRepeated(), code, seed))
                .toList();
    }

    private static RandomSteps<?> withStates(
            ServiceStage stage, Situation situation, List<ServiceStep> steps, Implementations code, long seed) {
        // the stages of step 2A tolerate gaps and add waits, which a test with points must not do
        Optional<ServiceStage> restriction =
                Optional.of(stage).filter(each -> each.profile() != ServiceTestProfile.OPERATIONS);
        return new RandomSteps<>(
                steps, () -> new ServiceModelTest(stage.profile(), restriction, situation, Checks.STATES, code, seed));
    }

    /** The cases and some random inputs, restricted to what the service can handle at {@code stage}. */
    public static List<RandomSteps<?>> ofStage(ServiceStage stage, Implementations code, long seed) {
        List<RandomSteps<?>> inputs = new ArrayList<>();
        for (List<ServiceStep> steps : ServiceCases.all(stage.profile())) {
            if (steps.stream().allMatch(stage::permits)) {
                inputs.add(ofCase(stage.profile(), Optional.of(stage), steps, code, seed));
            }
        }
        for (int i = 0; i < RANDOM_INPUTS_OF_STAGE; i++) {
            inputs.add(randomAt(stage, /* isLong= */ i == RANDOM_INPUTS_OF_STAGE - 1, code, seed + i));
        }
        return inputs;
    }

    private static RandomSteps<?> randomAt(ServiceStage stage, boolean isLong, Implementations code, long seed) {
        ServiceTestProfile profile = stage.profile();
        Situation drawn = stage.restrict(DIMENSIONS
                .get(profile)
                .draw(seed)
                .with(KvDimensions.VALUE_BYTES, 24)
                .with(KvDimensions.LONG_RUN, isLong));
        Checks checks = stage.permitsExamination() ? Checks.EXAMINATION : Checks.STATES;
        return new RandomSteps<>(
                ServiceStepGenerator.drawSteps(profile, drawn, seed).stream()
                        .filter(stage::permits)
                        .toList(),
                ServiceSituation.complete(drawn),
                ServiceSituation.PLAIN_VALUES,
                situation -> new ServiceModelTest(
                        profile, Optional.of(stage), stage.restrict(situation), checks, code, seed));
    }

    private static RandomSteps<?> ofCase(
            ServiceTestProfile profile,
            Optional<ServiceStage> stage,
            List<ServiceStep> steps,
            Implementations code,
            long seed) {
        Situation plain = ServiceCases.SITUATION.with(KvDimensions.SCOPES, changesScopes(steps));
        Situation situation = stage.map(each -> each.restrict(plain)).orElse(plain);
        // A check of the state calls the store, and so could refresh what it has cached between two equal requests.
        // The cases with InstallAndApply end with that step, so only this check can find their bugs.
        Checks checks = steps.stream().anyMatch(ServiceStep.InstallAndApply.class::isInstance)
                ? Checks.STATES
                : Checks.OUTCOMES;
        return new RandomSteps<>(steps, () -> new ServiceModelTest(profile, stage, situation, checks, code, seed));
    }
}
