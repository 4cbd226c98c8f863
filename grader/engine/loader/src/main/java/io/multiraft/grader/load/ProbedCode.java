// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.base.Suppliers;
import io.multiraft.grader.probe.ProbeTable;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A second copy of the code under test, with probes in the packages whose source may be shown. The other packages have
 * none, so nothing of their code can get into a recording.
 */
public record ProbedCode(Implementations implementations, ProbeTable table) {
    /** The copy of {@code original}; it is loaded only once. If there can be none, its table says why. */
    public static ProbedCode of(Implementations original, ShownSource shown) {
        return original.withProbes(shown);
    }

    /** Code that runs as it is. */
    public static ProbedCode unavailable(Implementations original, Text reason) {
        ProbeTable table = new ProbeTable();
        table.fail(reason);
        return new ProbedCode(original, table);
    }

    static ProbedCode load(
            Implementations original, CompiledLayers classes, LoadedPackages packages, ShownSource shown) {
        ProbeTable table = new ProbeTable();
        Map<CompiledPackage, Supplier<LayerClassLoader>> loaders = new HashMap<>();
        try {
            for (CompiledPackage each : shown.packagesIn(classes)) {
                CompiledSources sources = new CompiledSources(each);
                loaders.put(
                        each,
                        Suppliers.memoize(() -> packages.loader(each, /* showsFields= */ true)
                                .withProbes(classFile -> table.insertInto(classFile, sources::find))));
            }
        } catch (UncheckedIOException e) {
            return unavailable(original, Text.of("probe.sources-not-kept"));
        }
        if (loaders.isEmpty()) {
            return unavailable(original, Text.of("probe.only-reference-runs"));
        }
        Implementations.Loaders probed = (each, showsFields) ->
                loaders.containsKey(each) ? loaders.get(each).get() : packages.loader(each, showsFields);
        return new ProbedCode(new Implementations(classes, packages, probed), table);
    }
}
