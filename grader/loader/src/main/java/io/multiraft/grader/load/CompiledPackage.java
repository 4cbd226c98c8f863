// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.io.File;

/**
 * The compiled classes of one lab of one implementation; they may contain several {@link Layer}s.
 *
 * @param folder root folder of the class files
 * @param packageName package of the classes, for example {@code io.multiraft.lab1}
 */
public record CompiledPackage(String folder, String packageName) {
    /** Ends the name of a folder whose classes come from a {@link ReferenceJar}. */
    static final String PUBLISHED = "-published";

    boolean belongsToReference() {
        return packageName.startsWith(SourceTree.REFERENCE_PACKAGES);
    }

    boolean wasPublished() {
        return (folder + File.separator).contains(PUBLISHED + File.separator); // puzzles are in subfolders
    }
}
