// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.text.Text;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Without a published reference, the grader cannot tell in which lab the cause of a failure lies. Reports and hints say so. */
public final class EarlierLabHint {
    private EarlierLabHint() {}

    /** The sentence for a failure in {@code step}; empty if the reference of all that it builds on is there. */
    public static Optional<Text> forStep(String step, LayerCompiler compiler) {
        LabStep failed = LabStep.named(step);
        Set<String> labs = new TreeSet<>();
        for (LabStep needed : failed.prerequisites()) {
            Layer layer = Layer.firstOf(needed.lab());
            if (!layer.belongsTo(failed.lab())
                    && (!compiler.hasReference(layer)
                            || compiler.withheldSteps(layer).contains(needed.name()))) {
                labs.add(needed.lab());
            }
        }
        return labs.isEmpty() ? Optional.empty() : Optional.of(Text.of("run.cause-may-be-earlier", Text.list(labs)));
    }
}
