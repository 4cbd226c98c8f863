// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import java.util.List;

/** The calls that the handout tells students to add only in a later task, see {@link LabTask#addsCalls}. */
final class LaterCalls {
    private LaterCalls() {}

    /** The {@code source} of {@code file} without the calls that are added after the first {@code done} tasks. */
    static String remove(String file, String source, LabStep step, int done) {
        List<String> methods = LabTask.of(step.name()).stream()
                .skip(done)
                .flatMap(task -> task.addsCalls().stream())
                .filter(method -> file.endsWith("/" + method.substring(0, method.indexOf('.')) + ".java"))
                .map(method -> method.substring(method.indexOf('.') + 1))
                .toList();
        return methods.isEmpty()
                ? source
                : source.replaceAll("(?m)^ *(" + String.join("|", methods) + ")\\(.*\\);\\R", "");
    }
}
