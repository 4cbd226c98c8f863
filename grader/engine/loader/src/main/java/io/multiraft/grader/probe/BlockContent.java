// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import java.util.LinkedHashSet;
import java.util.Set;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** What the instructions of a block use. Members are named like {@code RaftNode.currentTerm}, without the package. */
public final class BlockContent {
    private final Set<String> fields = new LinkedHashSet<>();
    private final Set<String> methods = new LinkedHashSet<>();
    private final Set<String> callbacks = new LinkedHashSet<>();
    private boolean hasCondition;
    private boolean assigns;
    private boolean throwsException;
    private boolean returnsValue;

    void add(AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        if (instruction instanceof FieldInsnNode field && opcode == Opcodes.GETFIELD) {
            fields.add(nameOf(field.owner, field.name));
        } else if (instruction instanceof MethodInsnNode call) {
            methods.add(nameOf(call.owner, call.name));
        } else if (instruction instanceof InvokeDynamicInsnNode dynamic) {
            for (Object argument : dynamic.bsmArgs) {
                if (argument instanceof Handle target) {
                    callbacks.add(nameOf(target.getOwner(), target.getName()));
                }
            }
        }
        hasCondition |= instruction instanceof JumpInsnNode && opcode != Opcodes.GOTO;
        assigns |= opcode == Opcodes.PUTFIELD;
        throwsException |= opcode == Opcodes.ATHROW;
        returnsValue |= opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN;
    }

    private static String nameOf(String owner, String member) {
        return owner.substring(owner.lastIndexOf('/') + 1) + "." + member;
    }

    /** The fields that the block reads. */
    public Set<String> fields() {
        return fields;
    }

    /** The methods that the block calls. */
    public Set<String> methods() {
        return methods;
    }

    /** The lambdas and method references that the block creates. */
    public Set<String> callbacks() {
        return callbacks;
    }

    /** Whether the block tests a condition. A {@code switch} does not count. */
    public boolean hasCondition() {
        return hasCondition;
    }

    /** Whether the block returns a value. */
    public boolean returnsValue() {
        return returnsValue;
    }

    /** Whether the block calls a method or assigns a field, and not just to throw an exception. */
    public boolean acts() {
        return (assigns || !methods.isEmpty()) && !throwsException;
    }
}
