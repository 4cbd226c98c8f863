// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.skeleton.Skeleton.ReferenceFile;
import java.nio.file.Path;

/**
 * One small change of the reference.
 *
 * @param id class, member and a hash of the change, for example {@code RaftLog.termAt:3f2a9c}. It stays the same when
 *     other statements change or lines move
 * @param step the step in which students write the changed code
 * @param line number of the line on which the change begins; the first line is 1
 * @param from offset of the first replaced character in the source
 * @param to offset after the last replaced character
 */
public record Mutation(String id, String step, ReferenceFile file, int line, int from, int to, String replacement) {

    /** The lab whose tests judge the change. A step can also have code in the package of an earlier lab. */
    String lab() {
        return LabStep.named(step).lab();
    }

    /** The lab in whose package the changed file is. */
    String labOfPackage() {
        return Path.of(file.path()).getParent().getFileName().toString();
    }

    /** The class and the member that contain the change, for example {@code RaftLog.termAt}. */
    String member() {
        return id.substring(0, id.indexOf(':'));
    }

    /** Whether {@code target} is the name of this mutation, of its member, or of its class. */
    public boolean isNamedBy(String target) {
        return id.equals(target) || id.startsWith(target + ":") || id.startsWith(target + ".");
    }

    /** The whole source file with the change. */
    String mutatedSource() {
        return file.source().substring(0, from) + replacement + file.source().substring(to);
    }

    @Override
    public String toString() {
        return id;
    }

    /** The change on one line. */
    public String description() {
        return (file.source().substring(from, to) + "  =>  " + replacement).replaceAll("\\s*\\n\\s*", " ");
    }
}
