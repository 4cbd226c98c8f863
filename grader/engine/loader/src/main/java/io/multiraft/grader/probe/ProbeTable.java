// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodTooLargeException;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** Inserts probes into the classes of one implementation, and knows the method for each id. Thread-safe. */
public final class ProbeTable {
    private final List<ProbedMethod> methods = new CopyOnWriteArrayList<>();
    private volatile Text problem;

    /**
     * Returns {@code classFile} with probes. If that is not possible, returns it unchanged, and notes the problem.
     *
     * @param sources finds a source file by the path that the class file names
     */
    public synchronized byte[] insertInto(byte[] classFile, Function<String, Optional<SourceCode>> sources) {
        ClassNode type = new ClassNode();
        try {
            new ClassReader(classFile).accept(type, 0);
            String folder = type.name.substring(0, type.name.lastIndexOf('/') + 1);
            Optional<SourceCode> source = sources.apply(folder + type.sourceFile);
            return source.isPresent() ? insertInto(type, source.get()) : classFile;
        } catch (MethodTooLargeException e) {
            fail(Text.of("probe.too-large-to-record", type.sourceFile, e.getMethodName()));
        } catch (RuntimeException e) {
            fail(Text.verbatim(e));
        }
        return classFile;
    }

    private byte[] insertInto(ClassNode type, SourceCode source) {
        String className = type.name.substring(type.name.lastIndexOf('/') + 1);
        List<ProbedMethod.Block> blocks = new ArrayList<>();
        List<ProbedMethod> added = new ArrayList<>();
        for (MethodNode method : type.methods) {
            if (LineProbes.isWrittenInSource(method)) {
                added.add(new LineProbes(method, methods.size() + added.size(), blocks).insert(source, className));
            }
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        methods.addAll(added);
        return writer.toByteArray();
    }

    ProbedMethod method(int id) {
        return methods.get(id);
    }

    /** Notes that some code has no probes. A recording would then suggest that this code has not run. */
    public void fail(Text reason) {
        problem = reason;
    }

    /** Why recordings must not be shown; empty if they may. */
    public Optional<Text> problem() {
        return Optional.ofNullable(problem);
    }
}
