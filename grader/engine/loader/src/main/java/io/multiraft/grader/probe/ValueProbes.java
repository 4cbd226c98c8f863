// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.MethodNode;

/** Creates the probes that tell what a method returns, and which bucket its arguments are about. */
final class ValueProbes {
    private static final Type PROBES = Type.getType(Probes.class);
    private static final Method RESULT = Method.getMethod("void result(Object)");
    private static final Method ARGUMENT = Method.getMethod("void argument(Object)");

    private final MethodNode method;
    private final MethodNode probe = new MethodNode();
    private final GeneratorAdapter generator = new GeneratorAdapter(probe, Opcodes.ACC_STATIC, "probe", "()V");

    ValueProbes(MethodNode method) {
        this.method = method;
    }

    /** The probe before a return instruction; empty if the method has no result. */
    InsnList ofResult() {
        Type type = Type.getReturnType(method.desc);
        if (type.getSize() > 0) {
            probe.visitInsn(type.getSize() == 1 ? Opcodes.DUP : Opcodes.DUP2);
            generator.valueOf(type);
            generator.invokeStatic(PROBES, RESULT);
        }
        return probe.instructions;
    }

    /** The probes at the beginning of the method. */
    InsnList ofArguments() {
        int slot = (method.access & Opcodes.ACC_STATIC) == 0 ? 1 : 0;

        for (Type type : Type.getArgumentTypes(method.desc)) {
            if (type.getClassName().startsWith("io.multiraft.")) {
                report(type, slot);
            }
            slot += type.getSize();
        }
        return probe.instructions;
    }

    private void report(Type type, int slot) {
        probe.visitVarInsn(type.getOpcode(Opcodes.ILOAD), slot);
        generator.valueOf(type);
        generator.invokeStatic(PROBES, ARGUMENT);
    }
}
