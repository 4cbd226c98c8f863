// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.progress;

import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.load.SourceMethods;
import java.nio.file.Path;
import java.util.List;

/**
 * Recognises a lab that does not follow the skeleton. There, the absence of gaps does not show that a task is written;
 * only its check does.
 */
public final class OwnDesign {
    private OwnDesign() {}

    /** Whether the package of {@code lab} lacks most of the methods that the skeleton leaves to its tasks. */
    public static boolean isIn(Path home, String lab) {
        List<String> gaps = LabDescription.named(lab).steps().stream()
                .flatMap(step -> LabTask.of(step.name()).stream())
                .flatMap(task -> task.gaps().stream())
                .filter(gap -> gap.contains(".")) // not a constructor
                .toList();
        return 2
                        * gaps.stream()
                                .filter(gap -> SourceMethods.locate(home, gap).isPresent())
                                .count()
                < gaps.size();
    }
}
