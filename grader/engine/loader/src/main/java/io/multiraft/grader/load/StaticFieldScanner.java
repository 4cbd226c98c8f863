// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static io.multiraft.grader.load.BytecodeScanner.displayName;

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
import java.util.function.Function;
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
 * Finds static fields from which an object is reachable that is not known to be immutable. A field is accepted if its type
 * is deeply immutable. A field that holds collections or arrays of such types is accepted if no code changes them.
 */
final class StaticFieldScanner {
    private static final Pattern IMMUTABLE_TYPES = Pattern.compile(
            "java/lang/(Boolean|Byte|Character|Class|Double|Float|Integer|Long|Short|String|Void)|java/math/.*"
                    + "|java/time/.*|java/text/ListFormat|java/util/regex/Pattern|java/nio/charset/Charset|java/nio/ByteOrder"
                    + "|java/util/(UUID|Locale|HexFormat|OptionalInt|OptionalLong|OptionalDouble|Base64\\$.*)"
                    + "|com/google/protobuf/(ByteString|TextFormat\\$Printer|GeneratedMessage|ProtocolMessageEnum"
                    + "|(Abstract)?(Message|MessageLite|Parser))|io/grpc/MethodDescriptor");

    /** Types with mutable content. A field of such a type is accepted if no code changes the content. */
    private static final Pattern CONTAINERS = Pattern.compile(
            "\\[|java/util/(concurrent/)?(\\w*(List|Set|Map|Deque|Queue|Collection)" + "|BitSet|Map\\$Entry|Optional)");

    private static final Pattern FUNCTIONS =
            Pattern.compile("java/util/function/.*|java/util/(Comparator|concurrent/Callable|stream/Collector)"
                    + "|java/util/stream/Gatherer(\\$Integrator.*)?"
                    + "|java/lang/Runnable");

    private static final String INITIALISER = "<clinit>";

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

    /** By the name of a class: why its objects might change; empty if they never do. */
    private final Map<String, Optional<Doubt>> doubtsByClass = new HashMap<>();

    /**
     * Why an object might change.
     *
     * @param isMutable whether it is known to be mutable; otherwise the scan cannot tell
     * @param reason a clause that names the field or the class
     */
    private record Doubt(boolean isMutable, Text reason) {
        static Optional<Doubt> unknown(Text reason) {
            return Optional.of(new Doubt(false, reason));
        }
    }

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
            String place =
                    type.sourceFile + assignment.map(each -> ":" + line(each)).orElse("");
            doubtAboutStaticField(type, field, assignment)
                    .ifPresent(doubt -> findings.accept(
                            doubt.isMutable()
                                    ? Text.of("load.mutable-static-field", place, field.name, doubt.reason())
                                    : Text.of("load.unknown-static-field", place, field.name, doubt.reason())));
        }
    }

    /** The assigned object counts if the code shows its class, and otherwise the type of the field. */
    private Optional<Doubt> doubtAboutStaticField(
            ClassNode owner, FieldNode field, Optional<FieldInsnNode> assignment) {
        AbstractInsnNode value = assignment.map(AbstractInsnNode::getPrevious).orElse(null);
        if (value != null && value.getOpcode() == Opcodes.ACONST_NULL) {
            return Optional.empty();
        } else if (createsLambda(value)) {
            ownersOfFunctions.add(owner);
            return Optional.empty();
        } else if (value instanceof MethodInsnNode call && call.name.equals("<init>")) {
            if (call.owner.equals("java/lang/Object")) {
                return Optional.empty();
            } else if (types.isOwn(call.owner)) {
                return doubtAboutFields(types.declaration(call.owner).orElseThrow(), staticField(field.name));
            }
        }
        return doubtAboutValue(GenericType.of(field), owner, field, staticField(field.name));
    }

    /**
     * Why a value of this type might change.
     *
     * @param owner class with the field that holds the value
     * @param staticField name of the static field through which it can be reached
     */
    private Optional<Doubt> doubtAboutValue(GenericType type, ClassNode owner, FieldNode field, Text staticField) {
        String name = type.name();
        Text reason = Text.of("load.field-holds-type", nameOf(owner, field), displayName(name));
        if (CONTAINERS.matcher(name).matches()) {
            containers.putIfAbsent(FieldUses.key(owner.name, field.name), staticField);
            return type.arguments().isEmpty() && !name.equals("java/util/BitSet")
                    ? Doubt.unknown(reason)
                    : first(type.arguments().stream(), each -> doubtAboutValue(each, owner, field, staticField));
        } else if (FUNCTIONS.matcher(name).matches()) {
            ownersOfFunctions.add(owner);
            return Optional.empty();
        }
        return doubtAboutType(name, owner, staticField, reason);
    }

    private Optional<Doubt> doubtAboutType(String name, ClassNode owner, Text staticField, Text ifUnknown) {
        if (GenericType.of(name).isPrimitive() || IMMUTABLE_TYPES.matcher(name).matches()) {
            return Optional.empty();
        }
        Optional<ClassNode> declaration = types.declaration(name);
        if (declaration
                .filter(type -> (type.access & Opcodes.ACC_INTERFACE) != 0)
                .isPresent()) {
            ownersOfFunctions.add(owner);
        }
        if (types.isOwn(name)) {
            return first(types.ownSubtypes(name).stream(), each -> doubtAboutFields(each, staticField));
        }
        return declaration.filter(StaticFieldScanner::isImmutableLibraryType).isPresent()
                ? Optional.empty()
                : Doubt.unknown(ifUnknown);
    }

    private static boolean isImmutableLibraryType(ClassNode type) {
        return "java/lang/Enum".equals(type.superName)
                || "com/google/protobuf/GeneratedMessage".equals(type.superName)
                || (type.name.startsWith("io/multiraft/")
                        && instanceFields(type).allMatch(StaticFieldScanner::isFinal));
    }

    private Optional<Doubt> doubtAboutFields(ClassNode type, Text staticField) {
        if (doubtsByClass.containsKey(type.name)) {
            return doubtsByClass.get(type.name);
        }
        doubtsByClass.put(type.name, Optional.empty()); // a type can refer to itself
        Optional<Doubt> doubt = first(
                        instanceFields(type),
                        field -> isFinal(field)
                                ? doubtAboutValue(GenericType.of(field), type, field, staticField)
                                : Optional.of(new Doubt(true, Text.of("load.field-not-final", nameOf(type, field)))))
                .or(() -> doubtAboutSuperclass(type, staticField));
        doubtsByClass.put(type.name, doubt);
        return doubt;
    }

    private Optional<Doubt> doubtAboutSuperclass(ClassNode type, Text staticField) {
        if (types.isOwn(type.superName)) {
            return doubtAboutFields(types.declaration(type.superName).orElseThrow(), staticField);
        }
        return STATELESS_SUPERCLASSES.contains(type.superName)
                ? Optional.empty()
                : Doubt.unknown(Text.of("load.class-extends", displayName(type.name), displayName(type.superName)));
    }

    private static <T> Optional<Doubt> first(Stream<T> parts, Function<T, Optional<Doubt>> doubtAbout) {
        return parts.map(doubtAbout).flatMap(Optional::stream).findFirst();
    }

    private static String nameOf(ClassNode owner, FieldNode field) {
        return displayName(owner.name) + "." + field.name;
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
                String place = owner.sourceFile + ":" + line(instruction);
                doubtAboutFunction(instruction)
                        .ifPresent(doubt -> findings.accept(
                                doubt.isMutable()
                                        ? Text.of("load.mutable-function", place, doubt.reason())
                                        : Text.of("load.unknown-function", place, doubt.reason())));
            }
        }
    }

    /** Why the function that {@code instruction} creates might change; empty if it creates none. */
    private Optional<Doubt> doubtAboutFunction(AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode lambda && createsLambda(lambda)) {
            return first(Stream.of(Type.getArgumentTypes(lambda.desc)), this::doubtAboutCaptured);
        } else if (instruction.getOpcode() != Opcodes.NEW) {
            return Optional.empty();
        }
        return types.declaration(((TypeInsnNode) instruction).desc)
                .filter(type -> types.isOwn(type.name) && !type.interfaces.isEmpty())
                .flatMap(type -> doubtAboutFields(type, Text.of("load.static-field-of", type.name)));
    }

    private static boolean createsLambda(AbstractInsnNode instruction) {
        return instruction instanceof InvokeDynamicInsnNode call
                && call.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory");
    }

    private Optional<Doubt> doubtAboutCaptured(Type captured) {
        String name = captured.getSort() == Type.OBJECT ? captured.getInternalName() : captured.getDescriptor();
        Text reason = Text.of("load.captures-type", captured.getClassName());
        if (name.startsWith(GenericType.ARRAY) || CONTAINERS.matcher(name).matches()) {
            return Doubt.unknown(reason);
        }
        return FUNCTIONS.matcher(name).matches()
                ? Optional.empty()
                : doubtAboutType(name, classes.get(0), Text.of("load.capturing-static-field"), reason);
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
