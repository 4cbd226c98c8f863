// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Searches compiled code, without running it, for uses of the Java API that a node must not make ({@link NodeApi}) and
 * for static state that can change ({@link StaticFieldScanner}). Each finding is one line, which begins with the place
 * in the source.
 *
 * <p>The scan reports honest mistakes early and clearly. It is no protection against code that wants to do harm.
 */
public final class BytecodeScanner {
    private static final Set<String> EXIT_METHODS =
            Set.of("java/lang/System.exit", "java/lang/Runtime.exit", "java/lang/Runtime.halt");

    /** Code must not catch these errors: whether and when they occur depends on the machine and on the JIT compiler. */
    private static final Set<String> MACHINE_ERRORS = Set.of(
            "java/lang/InternalError",
            "java/lang/OutOfMemoryError",
            "java/lang/StackOverflowError",
            "java/lang/VirtualMachineError");

    /** Limits the findings of each kind. Small sources could otherwise fill the memory by repeating a long name. */
    private static final int MAX_FINDINGS = 100;

    private static final int MAX_NAME_LENGTH = 200;

    private final Set<Text> forbidden = new LinkedHashSet<>();
    private final Set<Text> nondeterministic = new LinkedHashSet<>();
    private final Set<Text> exits = new LinkedHashSet<>();
    private final TypeHierarchy types;

    private BytecodeScanner(TypeHierarchy types) {
        this.types = types;
    }

    /**
     * The first {@value #MAX_FINDINGS} findings of each kind, without duplicates.
     *
     * @param forbiddenUses uses that could affect the machine, other tests or the grading, each with advice on what to use
     *     instead; such code must not be run
     * @param nondeterministicUses uses that make the result of a run depend on more than its seed, each with advice on what
     *     to use instead
     * @param exitCalls calls that end the process; they are allowed, because the grader detects them when it runs the code
     */
    public record Findings(List<Text> forbiddenUses, List<Text> nondeterministicUses, List<Text> exitCalls) {
        /** Why the code must not be run; empty if it may. */
        public Optional<Text> refusal() {
            return summary(forbiddenUses).map(uses -> Text.of("load.not-run", uses));
        }

        /** The first of {@code uses} and the number of the others; empty if there are none. */
        public static Optional<Text> summary(List<Text> uses) {
            if (uses.size() <= 1) {
                return uses.stream().findFirst();
            }
            return Optional.of(
                    uses.size() >= MAX_FINDINGS
                            ? Text.of("load.and-at-least-more", uses.get(0), uses.size() - 1)
                            : Text.of("load.and-more", uses.get(0), uses.size() - 1));
        }

        /** Throws an {@link ImplementationException} if the code must not be run. */
        public void requireAllowed() {
            refusal().ifPresent(reason -> {
                throw new ImplementationException(reason);
            });
        }
    }

    /**
     * Scans the classes of a compiled package. A mutant or variant can also contain modified copies of framework
     * classes; these are skipped.
     */
    public static Findings scan(CompiledPackage compiled) {
        return scan(Path.of(compiled.folder()), compiled.packageName().replace('.', '/') + "/");
    }

    /** Scans those classes in {@code folder} and its subfolders that have a name beginning with {@code prefix}. */
    static Findings scan(Path folder, String prefix) {
        List<ClassNode> classes = TypeHierarchy.classesIn(folder, 0).stream()
                .filter(type -> type.name.startsWith(prefix))
                .toList();
        try {
            return scan(classes);
        } catch (StackOverflowError e) {
            return new Findings(List.of(Text.of("load.nested-too-deeply")), List.of(), List.of());
        }
    }

    private static Findings scan(List<ClassNode> classes) {
        TypeHierarchy types = new TypeHierarchy(classes);
        BytecodeScanner scanner = new BytecodeScanner(types);
        classes.forEach(scanner::scanClass);
        StaticFieldScanner.scan(types, classes, each -> scanner.report(Restriction.STATIC_STATE, each));
        return new Findings(
                List.copyOf(scanner.forbidden), List.copyOf(scanner.nondeterministic), List.copyOf(scanner.exits));
    }

    private void report(Restriction restriction, Text use) {
        add(
                restriction.isForbidden() ? forbidden : nondeterministic,
                Text.of("load.restricted", use, restriction.advice()));
    }

    private void reportUse(Restriction restriction, String place, String used) {
        report(restriction, Text.of("load.uses", place, used));
    }

    private static void add(Set<Text> findings, Text finding) {
        if (findings.size() < MAX_FINDINGS) {
            findings.add(finding.limitedTo(MAX_NAME_LENGTH));
        }
    }

    static String displayName(String type) {
        return type.substring(type.lastIndexOf('/') + 1).replace('$', '.');
    }

    private static String displayName(String owner, String name) {
        return name.equals("<init>") ? "new " + displayName(owner) : displayName(owner) + "." + name;
    }

    private void scanClass(ClassNode type) {
        for (MethodNode method : type.methods) {
            if ((method.access & Opcodes.ACC_NATIVE) != 0) {
                report(Restriction.PROCESS, Text.of("load.native-method", type.sourceFile, method.name));
            }
            if (method.name.equals("finalize") && method.desc.equals("()V")) {
                report(Restriction.GARBAGE_COLLECTOR, Text.of("load.finalizer", type.sourceFile));
            }
            if ((type.access & Opcodes.ACC_INTERFACE) != 0 && (method.access & Opcodes.ACC_STATIC) == 0) {
                checkImplementations(type, method);
            }
            new MethodScanner(type, method).scan();
        }
        Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
                .filter(supertype -> !types.isOwn(supertype))
                .forEach(supertype -> NodeApi.restrictionAgainstExtending(supertype)
                        .ifPresent(restriction ->
                                report(restriction, Text.of("load.subtype", type.sourceFile, displayName(supertype)))));
    }

    /** A class can implement a method of an interface by inheriting a restricted method from a library. */
    private void checkImplementations(ClassNode type, MethodNode method) {
        types.libraryImplementations(type.name, method.name, method.desc)
                .forEach(library -> NodeApi.restrictionAgainstUsing(library, library, method.name, method.desc)
                        .ifPresent(restriction ->
                                reportUse(restriction, type.sourceFile, displayName(library, method.name))));
    }

    private final class MethodScanner {
        private final ClassNode type;
        private final MethodNode method;
        private AbstractInsnNode current;

        MethodScanner(ClassNode type, MethodNode method) {
            this.type = type;
            this.method = method;
        }

        void scan() {
            for (TryCatchBlockNode block : method.tryCatchBlocks) {
                if (block.type != null && MACHINE_ERRORS.contains(block.type)) {
                    current = block.handler;
                    report(Restriction.ENVIRONMENT, Text.of("load.catches", location(), displayName(block.type)));
                }
            }
            for (AbstractInsnNode instruction : method.instructions) {
                current = instruction;
                if (instruction instanceof MethodInsnNode call) {
                    checkMember(call.owner, call.name, call.desc);
                } else if (instruction instanceof FieldInsnNode field) {
                    checkField(field);
                } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
                    checkHandles(lambda);
                } else if (instruction instanceof TypeInsnNode use && use.getOpcode() != Opcodes.NEW) {
                    checkType(use.desc); // NEW is skipped, because the call of the constructor is reported
                } else if (instruction instanceof LdcInsnNode constant
                        && constant.cst instanceof Type literal
                        && literal.getSort() == Type.OBJECT) {
                    checkType(literal.getInternalName());
                }
            }
        }

        private void checkHandles(InvokeDynamicInsnNode lambda) {
            for (Object argument : lambda.bsmArgs) {
                if (argument instanceof Handle handle) {
                    checkMember(handle.getOwner(), handle.getName(), handle.getDesc());
                }
            }
        }

        private void checkField(FieldInsnNode field) {
            checkMember(field.owner, field.name, field.desc);
            boolean initialises = method.name.equals("<clinit>") && field.owner.equals(type.name);
            if (field.getOpcode() == Opcodes.PUTSTATIC && !initialises) {
                report(Restriction.STATIC_STATE, Text.of("load.changes-static-field", location(), field.name));
            }
        }

        private void checkType(String used) {
            if (!types.isOwn(used) && !used.startsWith("[")) {
                NodeApi.restrictionAgainstUsing(used)
                        .ifPresent(restriction -> reportUse(restriction, location(), displayName(used)));
            }
        }

        private void checkMember(String owner, String name, String descriptor) {
            String declaring = types.declaringType(owner, name, descriptor);
            if (EXIT_METHODS.contains(declaring + "." + name)) {
                add(exits, Text.of("load.uses", location(), displayName(declaring, name)));
            }
            restrictionAgainstUsing(owner, declaring, name, descriptor)
                    .ifPresent(restriction -> reportUse(
                            restriction, location(), displayName(types.isOwn(owner) ? declaring : owner, name)));
        }

        private Optional<Restriction> restrictionAgainstUsing(
                String owner, String declaring, String name, String descriptor) {
            if (types.isOwn(declaring)) {
                return Optional.empty();
            } else if (name.equals("hashCode") && isIdentityHash(declaring)) {
                return Optional.of(Restriction.IDENTITY);
            } else if (declaring.equals("java/util/stream/StreamSupport") && !isLastArgumentFalse()) {
                return Optional.of(Restriction.THREADS); // the last argument says whether the stream is parallel
            }
            boolean isLibraryType = !types.isOwn(owner) && !owner.startsWith("[");
            return NodeApi.restrictionAgainstUsing(isLibraryType ? owner : declaring, declaring, name, descriptor);
        }

        private boolean isLastArgumentFalse() {
            return current instanceof MethodInsnNode
                    && StaticFieldScanner.predecessor(current).getOpcode() == Opcodes.ICONST_0;
        }

        /** Whether a call of hashCode certainly returns an identity hash code. */
        private boolean isIdentityHash(String declaring) {
            return declaring.equals("java/lang/Enum")
                    || (declaring.equals("java/lang/Object") && current.getOpcode() == Opcodes.INVOKESPECIAL);
        }

        private String location() {
            return type.sourceFile + ":" + StaticFieldScanner.line(current);
        }
    }
}
