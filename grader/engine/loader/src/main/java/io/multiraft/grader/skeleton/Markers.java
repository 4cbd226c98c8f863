// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import java.util.Optional;

/** Hides from readers of the reference the comments from which the skeleton is generated. */
public final class Markers {
    private Markers() {}

    /** {@code line} without its marker; empty if it has nothing else. */
    public static Optional<String> removeFrom(String line) {
        if (!StepRegions.isMarker(line) && LaterLines.stepOf(line).isEmpty()) {
            return Optional.of(line);
        }
        return line.stripLeading().startsWith("//")
                ? Optional.empty()
                : Optional.of(line.substring(0, line.lastIndexOf(" //")));
    }
}
