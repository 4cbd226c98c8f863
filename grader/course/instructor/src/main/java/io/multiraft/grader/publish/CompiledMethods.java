// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.collect.Iterables;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;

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
        ClassModel type = ClassFile.of().parse(classFile);
        List<Body> bodies = new ArrayList<>();
        for (MethodModel method : type.methods()) {
            List<CodeElement> code = method.code().map(CodeModel::elementList).orElse(List.of());
            List<String> uses = code.stream()
                    .map(CompiledMethods::useIn)
                    .filter(Objects::nonNull)
                    .toList();
            LineNumber first = Iterables.getFirst(Iterables.filter(code, LineNumber.class), null);
            if (uses.size() >= MIN_USES) {
                String name = type.thisClass().asInternalName().replace('/', '.') + "." + method.methodName();
                bodies.add(new Body(name, uses, first == null ? 0 : first.line()));
            }
        }
        return bodies;
    }

    /** Null if {@code element} is no use. */
    private static String useIn(CodeElement element) {
        return switch (element) {
            case InvokeInstruction call -> nameOf(call.method());
            case FieldInstruction access -> nameOf(access.field());
            case InvokeDynamicInstruction call -> call.name().stringValue();
            case BranchInstruction jump -> "jump " + jump.opcode();
            case ConstantInstruction.LoadConstantInstruction load -> "constant " + load.constantValue();
            default -> null;
        };
    }

    /** The package is left out, because the reference and a student's code are in different packages. */
    private static String nameOf(MemberRefEntry member) {
        String owner = member.owner().asInternalName();
        return owner.substring(owner.lastIndexOf('/') + 1) + "." + member.name();
    }
}
