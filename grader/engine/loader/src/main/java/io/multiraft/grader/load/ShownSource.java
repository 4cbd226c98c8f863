// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.util.Collection;
import java.util.List;

/** Whose source code a page may contain. */
public enum ShownSource {
    /** No lines are recorded. */
    NONE,
    /** That of a student, and never that of the reference which stands in for a layer. */
    STUDENT,
    /** Also that of the reference, if no layer is a student's and the repository has its sources. */
    REFERENCE;

    /** The reference is shown only to those who have asked for it with {@code --impl reference}. */
    public static ShownSource of(ImplementationChoice requested) {
        return requested.defaultImplementation().equals("reference") ? REFERENCE : STUDENT;
    }

    /** The packages among {@code classes} whose source may be shown. */
    public List<CompiledPackage> packagesIn(CompiledLayers classes) {
        if (this == NONE) {
            return List.of();
        }
        Collection<CompiledPackage> packages = classes.layers().values();
        boolean showsReference = this == REFERENCE && packages.stream().allMatch(CompiledPackage::belongsToReference);
        return packages.stream()
                .filter(each -> !each.wasPublished())
                .filter(each -> showsReference || !each.belongsToReference())
                .distinct()
                .toList();
    }
}
