// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * A set of compiled methods that can be recognised in any class, whatever the name and package of that class are. The
 * fingerprint of a method is the sequence of its <em>uses</em>: its jumps, and the methods, fields and constants that
 * it refers to.
 */
final class CompiledMethods {
    /** Shorter methods may be the same by chance. */
    private static final int MIN_USES = 10;

    private final Map<List<String>, String> origins = new HashMap<>();

    /** A method that is long enough. {@code firstLine} is 0 if it is unknown. */
    private record Body(String method, List<String> uses, int firstLine) {}

    /** Adds those methods of a class whose first line number satisfies {@code isIncluded}. */
    void add(byte[] classFile, IntPredicate isIncluded) {
        bodiesIn(classFile).stream()
                .filter(body -> isIncluded.test(body.firstLine()))
                .forEach(body -> origins.putIfAbsent(body.uses(), body.method()));
    }

    /** Says which method of a class is the same as an added one; empty if there is none. */
    Optional<String> find(byte[] classFile) {
        return bodiesIn(classFile).stream()
                .filter(body -> origins.containsKey(body.uses()))
                .findFirst()
                .map(body -> "the compiled method " + body.method() + " is the same as " + origins.get(body.uses()));
    }

    private static List<Body> bodiesIn(byte[] classFile) {
        List<Body> bodies = new ArrayList<>();
        ClassReader reader = new ClassReader(classFile);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        return new UseCollector(reader.getClassName().replace('/', '.') + "." + name, bodies);
                    }
                },
                ClassReader.SKIP_FRAMES);
        return bodies;
    }

    private static final class UseCollector extends MethodVisitor {
        private final String method;
        private final List<Body> bodies;
        private final List<String> uses = new ArrayList<>();
        private int firstLine;

        UseCollector(String method, List<Body> bodies) {
            super(Opcodes.ASM9);
            this.method = method;
            this.bodies = bodies;
        }

        @Override
        public void visitLineNumber(int line, Label start) {
            firstLine = firstLine == 0 ? line : firstLine;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            addMember(owner, name);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            addMember(owner, name);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            uses.add(name);
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            uses.add("jump " + opcode);
        }

        @Override
        public void visitLdcInsn(Object value) {
            uses.add("constant " + value);
        }

        /** The package is left out, because the reference and a student's code are in different packages. */
        private void addMember(String owner, String name) {
            uses.add(owner.substring(owner.lastIndexOf('/') + 1) + "." + name);
        }

        @Override
        public void visitEnd() {
            if (uses.size() >= MIN_USES) {
                bodies.add(new Body(method, uses, firstLine));
            }
        }
    }
}
