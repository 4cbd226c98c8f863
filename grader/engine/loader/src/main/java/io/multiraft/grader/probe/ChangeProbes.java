// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import io.multiraft.service.State;
import java.util.List;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Inserts the probes that tell which object an instruction changes: a field's owner, an array or a collection. */
final class ChangeProbes {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final Type PROBES = Type.getType(Probes.class);
    private static final Method ASSIGN =
            new Method("assign", Type.VOID_TYPE, new Type[] {OBJECT, Type.getType(String.class), OBJECT});
    private static final Method MODIFY = new Method("modify", Type.VOID_TYPE, new Type[] {OBJECT, OBJECT});
    private static final Method USE = new Method("use", Type.VOID_TYPE, new Type[] {OBJECT});
    private static final Method VIEW = new Method("view", Type.VOID_TYPE, new Type[] {OBJECT, OBJECT});

    /** Methods of {@code java.util} and of {@link State} that can change their object. */
    private static final Pattern MODIFYING = Pattern.compile(
            "(add|put|remove|retain|replace|compute|poll|offer|set|delete)\\w*|clear|merge|push|pop|sort|flip");

    /** Methods of {@code java.util} through whose result their object can be changed. */
    private static final Pattern VIEWING =
            Pattern.compile("(sub|head|tail|descending)(List|Map|Set)|keySet|entrySet|values"
                    + "|reversed|sequenced\\w+|\\w*[iI]terator");

    /** The types of the values of the instructions from IASTORE to SASTORE. */
    private static final List<Type> ELEMENT_TYPES = List.of(
            Type.INT_TYPE,
            Type.LONG_TYPE,
            Type.FLOAT_TYPE,
            Type.DOUBLE_TYPE,
            OBJECT,
            Type.BYTE_TYPE,
            Type.CHAR_TYPE,
            Type.SHORT_TYPE);

    private final MethodNode method;
    private final MethodNode probe = new MethodNode();
    private final GeneratorAdapter generator = new GeneratorAdapter(probe, Opcodes.ACC_STATIC, "probe", "()V");

    ChangeProbes(MethodNode method) {
        this.method = method;
    }

    void insertAt(AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof FieldInsnNode field && opcode == Opcodes.PUTFIELD) {
            Type type = Type.getType(field.desc);
            withTarget(instruction, List.of(type), () -> {
                generator.push(field.name);
                pushFirstOperand(List.of(type));
                generator.invokeStatic(PROBES, ASSIGN);
            });
        } else if (opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE) {
            reportModification(instruction, List.of(Type.INT_TYPE, ELEMENT_TYPES.get(opcode - Opcodes.IASTORE)));
        } else if (instruction instanceof MethodInsnNode call
                && opcode != Opcodes.INVOKESTATIC
                && (call.owner.startsWith("java/util/") || call.owner.equals(Type.getInternalName(State.class)))) {
            insertAtCall(call);
        } else if (instruction instanceof MethodInsnNode call
                && opcode == Opcodes.INVOKEVIRTUAL
                && GivenCollections.includes(call.owner)) {
            withTarget(call, List.of(Type.getArgumentTypes(call.desc)), () -> generator.invokeStatic(PROBES, USE));
        }
    }

    private void insertAtCall(MethodInsnNode call) {
        List<Type> arguments = List.of(Type.getArgumentTypes(call.desc));
        if (MODIFYING.matcher(call.name).matches()) {
            reportModification(call, arguments);
        } else if (VIEWING.matcher(call.name).matches()
                && Type.getReturnType(call.desc).getSort() == Type.OBJECT) {
            withTarget(call, arguments, () -> {}); // the copy stays on the stack until the call has returned
            generator.dupX1();
            generator.invokeStatic(PROBES, VIEW);
            method.instructions.insert(call, probe.instructions);
        }
    }

    private void reportModification(AbstractInsnNode instruction, List<Type> operands) {
        withTarget(instruction, operands, () -> {
            pushFirstOperand(operands);
            generator.invokeStatic(PROBES, MODIFY);
        });
    }

    /**
     * Inserts code before {@code instruction} that begins with a copy of its target on the stack. Meanwhile, the
     * {@code operands} that lie above the target are kept in new local variables.
     */
    private void withTarget(AbstractInsnNode instruction, List<Type> operands, Runnable generateCode) {
        for (int i = operands.size() - 1; i >= 0; i--) {
            probe.visitVarInsn(operands.get(i).getOpcode(Opcodes.ISTORE), slotOf(i));
        }
        generator.dup();
        generateCode.run();
        for (int i = 0; i < operands.size(); i++) {
            probe.visitVarInsn(operands.get(i).getOpcode(Opcodes.ILOAD), slotOf(i));
        }
        method.instructions.insertBefore(instruction, probe.instructions); // this empties the probe
    }

    private void pushFirstOperand(List<Type> operands) {
        if (operands.isEmpty()) {
            probe.visitInsn(Opcodes.ACONST_NULL);
        } else {
            probe.visitVarInsn(operands.get(0).getOpcode(Opcodes.ILOAD), slotOf(0));
            generator.valueOf(operands.get(0));
        }
    }

    private int slotOf(int operand) {
        return method.maxLocals + operand * Type.LONG_TYPE.getSize();
    }
}
