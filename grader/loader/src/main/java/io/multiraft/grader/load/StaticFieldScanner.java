// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.collect.Iterables;
import io.multiraft.grader.text.Text;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Finds static fields from which a mutable object is reachable. A field is accepted if its type is deeply immutable. A
 * field that holds collections or arrays of such types is accepted if no code changes them.
 */
final class StaticFieldScanner {
    private static final Pattern IMMUTABLE_TYPES = Pattern.compile(
            "java/lang/(Boolean|Byte|Character|Class|Double|Float|Integer|Long|Short|String|Void)|java/math/.*"
                    + "|java/time/.*|java/util/regex/Pattern|java/nio/charset/Charset|java/nio/ByteOrder"
                    + "|java/util/(UUID|Locale|HexFormat|OptionalInt|OptionalLong|OptionalDouble|Base64\\$.*)"
                    + "|com/google/protobuf/(ByteString|TextFormat\\$Printer)|io/grpc/MethodDescriptor");

    /** Types with mutable content. A field of such a type is accepted if no code changes the content. */
    private static final Pattern CONTAINERS = Pattern.compile(
            "\\[|java/util/(concurrent/)?(\\w*(List|Set|Map|Deque|Queue)" + "|Collection|BitSet|Map\\$Entry|Optional)");

    private static final Pattern FUNCTIONS =
            Pattern.compile("java/util/function/.*|java/util/(Comparator|concurrent/Callable|stream/Collector)"
                    + "|java/lang/Runnable");

    private static final String INITIALISER = "<clinit>";

    /** Name of the {@code invokedynamic} call that concatenates strings. The other such calls create functions. */
    private static final String CONCATENATION = "makeConcatWithConstants";

    /** A class that extends another class of a library, such as a map, inherits state that can change. */
    private static final Set<String> STATELESS_SUPERCLASSES =
            Set.of("java/lang/Object", "java/lang/Record", "java/lang/Enum");

    private final TypeHierarchy types;
    private final List<ClassNode> classes;
    private final Consumer<Text> findings;

    /**
     * Maps the key of each field that holds a container to the name of the static field through which it can be
     * reached. These containers must not change.
     */
    private final Map<String, Text> containers = new LinkedHashMap<>();

    /** Classes with fields that hold functions. A function can refer to other objects. */
    private final Set<ClassNode> ownersOfFunctions = new LinkedHashSet<>();

    /** Whether the objects of a class never change, by the name of the class. */
    private final Map<String, Boolean> constantTypes = new HashMap<>();

    private StaticFieldScanner(TypeHierarchy types, List<ClassNode> classes, Consumer<Text> findings) {
        this.findings = findings;
        this.types = types;
        this.classes = classes;
    }

    /** Passes a line for each finding to {@code findings}, without an explanation. */
    static void scan(TypeHierarchy types, List<ClassNode> classes, Consumer<Text> findings) {
        StaticFieldScanner scanner = new StaticFieldScanner(types, classes, findings);
        classes.forEach(scanner::scanFields);
        scanner.scanAllFunctions();
        scanner.scanContainers(); // last, because functions can lead to more containers
    }

    private static Text staticField(String name) {
        return Text.of("load.static-field", name);
    }

    private void scanFields(ClassNode type) {
        for (FieldNode field : type.fields) {
            int modifiers = field.access & (Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC);
            if (modifiers != Opcodes.ACC_STATIC) {
                continue; // the compiler generates synthetic fields for enums, switches and assertions
            }
            Optional<FieldInsnNode> assignment = assignment(type, field);
            boolean isConstant = assignment
                    .flatMap(each -> isConstantObject(type, each))
                    .orElseGet(() -> isConstant(GenericType.of(field), type, field, staticField(field.name)));
            if (!isConstant) {
                findings.accept(Text.of(
                        "load.mutable-static-field",
                        type.sourceFile
                                + assignment.map(each -> ":" + line(each)).orElse(""),
                        field.name));
            }
        }
    }

    /**
     * Whether the assigned object never changes. Empty if the code does not show its class, so that only the type of
     * the field is known.
     */
    private Optional<Boolean> isConstantObject(ClassNode owner, FieldInsnNode assignment) {
        AbstractInsnNode value = assignment.getPrevious();
        if (value.getOpcode() == Opcodes.ACONST_NULL) {
            return Optional.of(true);
        } else if (value instanceof InvokeDynamicInsnNode lambda && !lambda.name.equals(CONCATENATION)) {
            ownersOfFunctions.add(owner);
            return Optional.of(true);
        } else if (value instanceof MethodInsnNode call && call.name.equals("<init>")) {
            return call.owner.equals("java/lang/Object")
                    ? Optional.of(true)
                    : types.declaration(call.owner)
                            .filter(type -> types.isOwn(type.name))
                            .map(type -> hasConstantFields(type, staticField(assignment.name)));
        }
        return Optional.empty();
    }

    /**
     * Whether a value of this type never changes.
     *
     * @param owner class with the field that holds the value
     * @param staticField name of the static field through which it can be reached
     */
    private boolean isConstant(GenericType type, ClassNode owner, FieldNode field, Text staticField) {
        String name = type.name();
        if (CONTAINERS.matcher(name).matches()) {
            containers.putIfAbsent(FieldUses.key(owner.name, field.name), staticField);
            return (name.equals("java/util/BitSet") || !type.arguments().isEmpty())
                    && type.arguments().stream().allMatch(each -> isConstant(each, owner, field, staticField));
        } else if (FUNCTIONS.matcher(name).matches()) {
            ownersOfFunctions.add(owner);
            return true;
        }
        return type.isPrimitive() || IMMUTABLE_TYPES.matcher(name).matches() || isConstant(name, owner, staticField);
    }

    private boolean isConstant(String name, ClassNode owner, Text staticField) {
        Optional<ClassNode> declaration = types.declaration(name);
        if (declaration.isEmpty()) {
            return false;
        } else if ((declaration.get().access & Opcodes.ACC_INTERFACE) != 0) {
            ownersOfFunctions.add(owner);
        }
        if (types.isOwn(name)) {
            return types.ownSubtypes(name).stream().allMatch(each -> hasConstantFields(each, staticField));
        }
        String superType = String.valueOf(declaration.get().superName);
        return superType.equals("java/lang/Enum")
                || superType.equals("com/google/protobuf/GeneratedMessage")
                || (name.startsWith("io/multiraft/")
                        && instanceFields(declaration.get()).allMatch(StaticFieldScanner::isFinal));
    }

    private boolean hasConstantFields(ClassNode type, Text staticField) {
        Boolean known = constantTypes.putIfAbsent(type.name, true); // a type can refer to itself
        if (known != null) {
            return known;
        }
        boolean isConstant = instanceFields(type)
                        .allMatch(
                                field -> isFinal(field) && isConstant(GenericType.of(field), type, field, staticField))
                && (types.isOwn(type.superName)
                        ? hasConstantFields(types.declaration(type.superName).orElseThrow(), staticField)
                        : STATELESS_SUPERCLASSES.contains(type.superName));
        constantTypes.put(type.name, isConstant);
        return isConstant;
    }

    private static Stream<FieldNode> instanceFields(ClassNode type) {
        return type.fields.stream().filter(field -> (field.access & Opcodes.ACC_STATIC) == 0);
    }

    private static boolean isFinal(FieldNode field) {
        return (field.access & Opcodes.ACC_FINAL) != 0;
    }

    /** Scanning the functions of one class can add other classes to {@link #ownersOfFunctions}. */
    private void scanAllFunctions() {
        for (int i = 0; i < ownersOfFunctions.size(); i++) {
            scanFunctions(Iterables.get(ownersOfFunctions, i));
        }
    }

    private void scanContainers() {
        FieldUses uses = new FieldUses(containers.keySet(), classes);
        containers.forEach((container, field) -> uses.placeOfChange(container)
                .ifPresent(place -> findings.accept(Text.of("load.content-can-change", place, field))));
    }

    /**
     * Reports each place where the static initialiser of {@code owner} creates a function with mutable content: a
     * lambda, or an object that implements an interface.
     */
    private void scanFunctions(ClassNode owner) {
        Set<MethodNode> calledMethods = new LinkedHashSet<>();
        addCalledMethods(owner.name, INITIALISER, "()V", calledMethods);
        for (MethodNode method : calledMethods) {
            for (AbstractInsnNode instruction : method.instructions) {
                if (createsMutableFunction(instruction)) {
                    findings.accept(Text.of("load.mutable-function", owner.sourceFile + ":" + line(instruction)));
                }
            }
        }
    }

    private boolean createsMutableFunction(AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode lambda) {
            return !lambda.name.equals(CONCATENATION)
                    && Stream.of(Type.getArgumentTypes(lambda.desc)).anyMatch(this::isMutable);
        }
        return instruction.getOpcode() == Opcodes.NEW
                && types.declaration(((TypeInsnNode) instruction).desc).stream()
                        .filter(type -> types.isOwn(type.name) && !type.interfaces.isEmpty())
                        .anyMatch(type -> !hasConstantFields(type, Text.of("load.static-field-of", type.name)));
    }

    private boolean isMutable(Type captured) {
        String name = captured.getSort() == Type.OBJECT ? captured.getInternalName() : captured.getDescriptor();
        return name.startsWith(GenericType.ARRAY)
                || CONTAINERS.matcher(name).matches()
                || !(GenericType.of(name).isPrimitive()
                        || IMMUTABLE_TYPES.matcher(name).matches()
                        || FUNCTIONS.matcher(name).matches()
                        || isConstant(name, classes.get(0), Text.of("load.capturing-static-field")));
    }

    /**
     * Adds a method of the classes under test to {@code methods}, and recursively the methods of these classes that it
     * calls.
     */
    private void addCalledMethods(String owner, String name, String descriptor, Set<MethodNode> methods) {
        if (!types.isOwn(owner)) {
            return;
        }
        types.declaration(owner).stream()
                .flatMap(type -> type.methods.stream())
                .filter(method -> method.name.equals(name) && method.desc.equals(descriptor) && methods.add(method))
                .forEach(method -> {
                    for (AbstractInsnNode each : method.instructions) {
                        if (each instanceof MethodInsnNode call) {
                            addCalledMethods(call.owner, call.name, call.desc, methods);
                        }
                    }
                });
    }

    /** The instruction that assigns the first value of {@code field}. */
    private static Optional<FieldInsnNode> assignment(ClassNode type, FieldNode field) {
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode each : method.instructions) {
                if (method.name.equals(INITIALISER)
                        && each.getOpcode() == Opcodes.PUTSTATIC
                        && ((FieldInsnNode) each).name.equals(field.name)) {
                    return Optional.of((FieldInsnNode) each);
                }
            }
        }
        return Optional.empty();
    }

    /** The line of the source that contains {@code instruction}; 0 if it is unknown. */
    static int line(AbstractInsnNode instruction) {
        for (AbstractInsnNode each = instruction; each != null; each = each.getPrevious()) {
            if (each instanceof LineNumberNode number) {
                return number.line;
            }
        }
        return 0;
    }

    /**
     * What precedes {@code instruction}, apart from labels and line numbers. Stack map frames are not skipped: they mark
     * jump targets, where the operands can have other values.
     */
    static AbstractInsnNode predecessor(AbstractInsnNode instruction) {
        AbstractInsnNode previous = instruction.getPrevious();
        while (previous instanceof LineNumberNode || previous instanceof LabelNode) {
            previous = previous.getPrevious();
        }
        return previous;
    }
}
