// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.txn.layer.TxnLayer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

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

    /** The word {@code reference}, or the {@link SourceTree#hash} with which the cache has named the folder. */
    public String version() {
        return belongsToReference()
                ? TxnLayer.REFERENCE
                : folder.replaceFirst("(?s).*-(\\p{XDigit}+)-\\p{XDigit}+$", "$1");
    }

    boolean wasPublished() {
        return (folder + File.separator).contains(PUBLISHED + File.separator); // puzzles are in subfolders
    }

    /** Whether this is a published reference without the code of {@code step}. */
    boolean lacks(String step) {
        Path list = Path.of(folder, packageName.replace('.', '/'), ReferenceJar.WITHHELD);
        return wasPublished()
                && Files.exists(list)
                && FileAccess.read(list).lines().anyMatch(step::equals);
    }
}
