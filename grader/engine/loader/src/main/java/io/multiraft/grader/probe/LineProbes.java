// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Inserts the probes that tell when a method begins and ends, and which of its blocks run. No probe has a branch, so the
 * stack map frames of the method stay valid.
 */
final class LineProbes {
    private final MethodNode method;
    private final InsnList code;
    private final int id;
    private final List<ProbedMethod.Block> blocks;
    private final List<Integer> lines = new ArrayList<>();
    private final Set<String> lambdas = new HashSet<>();

    /** For a reader, a guard that fails only skips its case, so these instructions get no block. */
    private final Set<AbstractInsnNode> restarts = new HashSet<>();

    private boolean hasBranches;

    /** The method's blocks are added to {@code blocks}. */
    LineProbes(MethodNode method, int id, List<ProbedMethod.Block> blocks) {
        this.method = method;
        this.code = method.instructions;
        this.id = id;
        this.blocks = blocks;
    }

    static boolean isWrittenInSource(MethodNode method) {
        boolean isSynthetic = (method.access & Opcodes.ACC_SYNTHETIC) != 0;
        return (!isSynthetic || LambdaNames.isLambda(method.name))
                && Iterables.any(method.instructions, LineNumberNode.class::isInstance);
    }

    ProbedMethod insert(SourceCode source, String className) {
        PatternSwitches.correctLines(method);
        List<AbstractInsnNode> original = List.of(code.toArray());
        original.stream()
                .filter(instruction -> instruction.getOpcode() >= 0)
                .forEach(instruction -> restarts.addAll(PatternSwitches.restartAt(instruction)));
        List<AbstractInsnNode> backwardJumps =
                original.stream().filter(this::jumpsBackward).toList();
        int bodyStart = method.name.equals(ProbedMethod.CONSTRUCTOR) ? indexAfterSuperCall(original) : 0;
        reportExceptionsFrom(original.get(bodyStart));
        int firstBlock = blocks.size();
        reportBlocks(original);
        for (AbstractInsnNode instruction : original) {
            if (instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.RETURN) {
                code.insertBefore(instruction, new ValueProbes(method).ofResult());
                code.insertBefore(instruction, probe("exit", id));
            } else if (instruction instanceof InvokeDynamicInsnNode creation) {
                noteLambda(creation);
            }
        }
        backwardJumps.forEach(jump -> code.insertBefore(jump, probe("repeat")));
        original.subList(bodyStart, original.size()).forEach(new ChangeProbes(method)::insertAt);
        if (source.hasBuckets()) {
            code.insert(new ValueProbes(method).ofArguments());
        }
        reportEntry();
        boolean hasResult = Type.getReturnType(method.desc).getSize() > 0;
        return new ProbedMethod(
                id,
                source,
                className,
                method.name,
                lines,
                lambdas,
                blocks,
                firstBlock,
                blocks.size(),
                hasBranches,
                hasResult);
    }

    private boolean jumpsBackward(AbstractInsnNode instruction) {
        return instruction instanceof JumpInsnNode jump && code.indexOf(jump.label) < code.indexOf(jump);
    }

    /** Before this call, the JVM allows neither passing on the new object nor an ordinary exception handler. */
    private static int indexAfterSuperCall(List<AbstractInsnNode> instructions) {
        int uninitialized = 1;
        int index = 0;
        while (uninitialized > 0) {
            AbstractInsnNode instruction = instructions.get(index++);
            if (instruction.getOpcode() == Opcodes.NEW) {
                uninitialized++;
            } else if (instruction instanceof MethodInsnNode call && call.name.equals(ProbedMethod.CONSTRUCTOR)) {
                uninitialized--;
            }
        }
        return index;
    }

    /** The probe gets a line number, because the stack can overflow in it. */
    private void reportEntry() {
        LabelNode start = new LabelNode();
        code.insert(probe("enter", id));
        code.insert(new LineNumberNode(lines.get(0), start));
        code.insert(start);
    }

    private void reportExceptionsFrom(AbstractInsnNode first) {
        LabelNode start = new LabelNode();
        LabelNode handler = new LabelNode();
        code.insertBefore(first, start);
        code.add(handler);
        code.add(new FrameNode(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"}));
        code.add(probe("exitByException", id));
        code.add(new InsnNode(Opcodes.ATHROW));
        method.tryCatchBlocks.add(new TryCatchBlockNode(start, handler, handler, null));
    }

    private void reportBlocks(List<AbstractInsnNode> instructions) {
        boolean beginsLine = false;
        boolean followsBranch = false;
        boolean followsGuard = false;
        for (AbstractInsnNode instruction : instructions) {
            if (restarts.contains(instruction)) {
                followsGuard = true;
            } else if (instruction instanceof LineNumberNode number) {
                lines.add(number.line);
                beginsLine = true;
            } else if (instruction instanceof FrameNode || (instruction instanceof JumpInsnNode && !beginsLine)) {
                followsBranch = true;
                hasBranches = true;
            } else if (!beginsLine && isImplicitDefault(instruction)) {
                followsBranch = false;
            } else if (instruction.getOpcode() >= 0
                    && (beginsLine || followsGuard || (followsBranch && !isTruthValue(instruction)))) {
                reportBlock(instruction, beginsLine);
                followsGuard = false;
                beginsLine = false;
                followsBranch = instruction instanceof JumpInsnNode;
            }
            if (!lines.isEmpty() && !beginsLine) {
                blocks.getLast().content().add(instruction);
            }
        }
    }

    /** The compiler adds this case to a switch that covers all constants or subtypes. */
    private static boolean isImplicitDefault(AbstractInsnNode instruction) {
        return instruction instanceof TypeInsnNode creation && creation.desc.equals("java/lang/MatchException");
    }

    /** The compiler turns {@code a < b} into a branch between two constants, which is no branch for a reader. */
    private static boolean isTruthValue(AbstractInsnNode instruction) {
        return instruction.getOpcode() == Opcodes.ICONST_0 || instruction.getOpcode() == Opcodes.ICONST_1;
    }

    private void reportBlock(AbstractInsnNode first, boolean beginsLine) {
        InsnList probe = probe("block", id, blocks.size());
        blocks.add(new ProbedMethod.Block(Iterables.getLast(lines, 0), beginsLine, new BlockContent()));
        if (first.getOpcode() == Opcodes.NEW) {
            code.insert(first, probe); // frames identify a new object by the label directly before this instruction
        } else {
            code.insertBefore(first, probe);
        }
    }

    private void noteLambda(InvokeDynamicInsnNode creation) {
        for (Object argument : creation.bsmArgs) {
            if (argument instanceof Handle target && LambdaNames.isLambda(target.getName())) {
                lambdas.add(target.getName());
            }
        }
    }

    private static InsnList probe(String name, int... arguments) {
        InsnList probe = new InsnList();
        for (int argument : arguments) {
            probe.add(new LdcInsnNode(argument));
        }
        String descriptor = "(" + "I".repeat(arguments.length) + ")V";
        probe.add(new MethodInsnNode(Opcodes.INVOKESTATIC, Type.getInternalName(Probes.class), name, descriptor));
        return probe;
    }
}
