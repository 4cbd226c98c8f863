// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.collect.MapMaker;
import java.util.Map;

/**
 * Lets {@link Implementations} share their classes. All labs use Raft, for example, and the JIT compiler would have to
 * compile each further copy of it again. A package is unloaded when nothing uses it any more. Thread-safe.
 */
public final class LoadedPackages {
    private record Key(CompiledPackage classes, boolean showsFields) {}

    private final Map<Key, LayerClassLoader> loaders =
            new MapMaker().weakValues().makeMap();

    /** The factories of {@code classes}. */
    public Implementations implementations(CompiledLayers classes) {
        return new Implementations(classes, this);
    }

    synchronized LayerClassLoader loader(CompiledPackage classes, boolean showsFields) {
        return loaders.computeIfAbsent(
                new Key(classes, showsFields), key -> new LayerClassLoader(classes, showsFields));
    }
}
