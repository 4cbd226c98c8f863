// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Recognises the code that the compiler adds to a switch over patterns. Such a switch begins with a <i>dispatch</i>, which
 * finds the first matching case. If the guard of that case fails, a <i>restart</i> jumps back to the dispatch.
 */
final class PatternSwitches {
    private PatternSwitches() {}

    /**
     * Cases that match the same record share a second dispatch on its components. The compiler gives that code the line of
     * the switch's last case, which need not run at all. This method moves the code to the line before it.
     */
    static void correctLines(MethodNode method) {
        List<LineNumberNode> lines = new ArrayList<>(Stream.of(method.instructions.toArray())
                .filter(LineNumberNode.class::isInstance)
                .map(LineNumberNode.class::cast)
                .filter(line -> method.tryCatchBlocks.stream().noneMatch(block -> block.handler.equals(line.start)))
                .toList());
        List<Integer> lastCases = lines.stream()
                .filter(PatternSwitches::beginsSharedDispatch)
                .map(line -> line.line)
                .distinct()
                .toList();
        for (int lastCase : lastCases) {
            for (LineNumberNode wrong : borrowedLines(lines, lastCase)) {
                int position = lines.indexOf(wrong);
                method.instructions.remove(lines.remove(position));
                if (lines.get(position).line == lines.get(position - 1).line) {
                    method.instructions.remove(lines.remove(position)); // that line only continues
                }
            }
        }
    }

    /** The entries for the line {@code lastCase} that are followed by the code of an earlier case. */
    private static List<LineNumberNode> borrowedLines(List<LineNumberNode> lines, int lastCase) {
        int first = lines.stream().map(line -> line.line).toList().indexOf(lastCase);
        int end = first;
        for (int i = first; first > 0 && i < lines.size() && lines.get(i).line >= lines.get(first - 1).line; i++) {
            end = lines.get(i).line < lastCase ? i : end;
        }
        return lines.subList(first, end).stream()
                .filter(line -> line.line == lastCase)
                .toList();
    }

    /** An ordinary dispatch is preceded by the value on which the source switches. */
    private static boolean beginsSharedDispatch(LineNumberNode line) {
        List<AbstractInsnNode> code = instructionsFrom(line, 5);
        return code.size() == 5
                && code.get(0).getOpcode() == Opcodes.ICONST_0
                && code.get(1).getOpcode() == Opcodes.ISTORE
                && isDispatch(code.get(2));
    }

    /** The three instructions of the restart that begins with {@code first}; none if it begins no restart. */
    static List<AbstractInsnNode> restartAt(AbstractInsnNode first) {
        List<AbstractInsnNode> code = instructionsFrom(first, 3);
        boolean isRestart = code.size() == 3
                && code.get(1).getOpcode() == Opcodes.ISTORE
                && code.get(2) instanceof JumpInsnNode jump
                && jump.getOpcode() == Opcodes.GOTO
                && isDispatch(jump.label);
        return isRestart ? code : List.of();
    }

    /** A dispatch loads the value and the number of the first case to try. */
    private static boolean isDispatch(AbstractInsnNode first) {
        return instructionsFrom(first, 3).getLast() instanceof InvokeDynamicInsnNode call
                && call.bsm.getOwner().equals("java/lang/runtime/SwitchBootstraps");
    }

    private static List<AbstractInsnNode> instructionsFrom(AbstractInsnNode first, int count) {
        return Stream.iterate(first, each -> each != null, AbstractInsnNode::getNext)
                .filter(each -> each.getOpcode() >= 0)
                .limit(count)
                .toList();
    }
}
