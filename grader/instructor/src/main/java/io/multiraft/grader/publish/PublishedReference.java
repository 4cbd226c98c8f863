// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.puzzle.PuzzleCode;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

/** Creates the jars with which instructors publish the reference of a lab after its deadline. */
public final class PublishedReference {
    private PublishedReference() {}

    /**
     * The compiled reference of {@code lab} as a jar, with the faulty systems of its puzzles. It contains
     * neither local variable names nor line numbers.
     *
     * @param home root of the repository, which must contain the reference
     */
    public static byte[] jar(Path home, String lab, Consumer<String> onWarning) {
        return jar(home, lab, new PuzzleCode(home).publishedFiles(lab, onWarning));
    }

    static byte[] jar(Path home, String lab, Map<String, byte[]> faultySystems) {
        Layer layer = Layer.firstOf(lab);
        CompiledPackage compiled = new LayerCompiler(home).compile(ImplementationChoice.all("reference"), layer);
        SortedMap<String, byte[]> classes = new TreeMap<>();
        SortedMap<String, byte[]> files = new TreeMap<>(faultySystems);
        files.putAll(FileAccess.readAll(Path.of(compiled.folder())));
        files.forEach((name, content) -> {
            if (name.endsWith(".class")) {
                classes.put(name, withoutDebugInformation(content));
            }
        });
        return new Jar(classes).toBytes();
    }

    private static byte[] withoutDebugInformation(byte[] classFile) {
        ClassWriter stripped = new ClassWriter(0);
        new ClassReader(classFile).accept(stripped, ClassReader.SKIP_DEBUG);
        return stripped.toByteArray();
    }
}
