// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.collect.Iterables;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/**
 * Follows the collections and arrays in certain fields through the code, and finds out whether they can change after
 * their class or object was initialised. Every use that is not known to be read-only counts as a change.
 */
final class FieldUses {
    /** Methods that only read the collection or array on which they are called. */
    private static final Pattern READING_METHODS = Pattern.compile("get.*|contains.*|size|isEmpty|iterator|listIterator"
            + "|hasNext|next|stream|forEach|values|keySet|entrySet|equals|hashCode|toString|.*[iI]ndexOf|toArray|clone"
            + "|first.*|last.*|floor.*|ceiling.*|higher.*|lower.*|(head|tail|sub)(Map|Set|List)|descending.*|reversed"
            + "|navigableKeySet|sequenced.*|length|cardinality|(next|previous)(Set|Clear)Bit|comparator");

    /** Methods of the libraries that only read the collections and arrays in their arguments. */
    private static final Pattern ARGUMENT_READERS = Pattern.compile("java/util/\\w+\\.(<init>|copyOf|of|containsAll"
            + "|addAll|putAll|removeAll|retainAll)|java/lang/String\\.(<init>|valueOf|join)"
            + "|java/io/\\w+\\.(<init>|write)"
            + "|java/lang/StringBuilder\\.append|java/util/Arrays\\.(equals|hashCode|toString|stream|copyOf.*"
            + "|binarySearch|compare.*|mismatch)|java/util/Objects\\.(equals|hash.*|toString)"
            + "|java/util/Collections\\.(max|min|frequency|disjoint|binarySearch)|java/util/stream/\\w+\\.of"
            + "|java/lang/Math\\..*|com/google/protobuf/ByteString\\.copyFrom"
            + "|java/security/MessageDigest\\.(update|digest)"
            + "|java/util/zip/\\w+\\.update|java/lang/System\\.arraycopy");

    /** Methods whose results never change, provided that the elements do not. */
    private static final Pattern IMMUTABLE_RESULTS = Pattern.compile("java/util/(List|Set|Map)\\.(of|ofEntries|copyOf)"
            + "|java/util/Collections\\.(empty|singleton|unmodifiable|nCopies).*|java/util/stream/Stream\\.toList");

    private static final Pattern VIEWS =
            Pattern.compile("java/util/\\w+\\.(reversed|keySet|values|entrySet|sequenced\\w+)\\(\\).*");

    /**
     * Limits the memory for the analysis of a method, which stores all variables for each instruction. The largest
     * methods of honest submissions need a tenth of this limit.
     */
    private static final long MAX_ANALYZED_VALUES = 20_000_000;

    /**
     * Limits the work for all methods together. With many variables and branches, one method could take many minutes or
     * fill the memory. A unit stands for one comparison, or for about 5 bytes.
     */
    private static final long MAX_MERGE_COST = 20_000_000;

    private static final int NEW_SET_COST = 50;
    private static final int NEW_SOURCE_COST = 8;

    private static final String CONSTRUCTOR = "<init>";

    private record Constructor(String owner, String descriptor) {}

    private final Set<String> fields;
    private final Set<String> fieldsWithMutableContent = new HashSet<>();
    private final Map<String, String> placesOfChanges = new HashMap<>();

    /** The constructors that can be called after the classes have been initialised. */
    private final Set<MethodNode> lateConstructors;

    private long mergeCost;

    /**
     * Examines how the classes under test use some of their fields.
     *
     * @param fields the {@link #key}s of these fields
     * @param classes the classes under test
     */
    FieldUses(Set<String> fields, List<ClassNode> classes) {
        this.fields = fields;
        this.lateConstructors = findLateConstructors(classes);
        for (ClassNode type : classes) {
            for (MethodNode method : type.methods) {
                if (Iterables.any(method.instructions, this::accessesField)) {
                    analyze(type, method);
                }
            }
        }
    }

    /** Finds the constructors that ordinary methods and method references call, directly or via other constructors. */
    private static Set<MethodNode> findLateConstructors(List<ClassNode> classes) {
        Map<Constructor, MethodNode> constructors = new HashMap<>();
        Deque<Constructor> called = new ArrayDeque<>();
        for (ClassNode type : classes) {
            for (MethodNode method : type.methods) {
                if (method.name.equals(CONSTRUCTOR)) {
                    constructors.put(new Constructor(type.name, method.desc), method);
                }
                addConstructors(method, !method.name.startsWith("<"), called);
            }
        }
        Set<MethodNode> late = new HashSet<>();
        while (!called.isEmpty()) {
            MethodNode constructor = constructors.get(called.pop());
            if (constructor != null && late.add(constructor)) {
                addConstructors(constructor, true, called);
            }
        }
        return late;
    }

    /** Adds the constructors that {@code method} refers to and, if {@code includesCalls}, those that it calls. */
    private static void addConstructors(MethodNode method, boolean includesCalls, Deque<Constructor> constructors) {
        for (AbstractInsnNode each : method.instructions) {
            if (includesCalls && each instanceof MethodInsnNode call && call.name.equals(CONSTRUCTOR)) {
                constructors.add(new Constructor(call.owner, call.desc));
            } else if (each instanceof InvokeDynamicInsnNode lambda
                    && lambda.bsmArgs.length > 1
                    && lambda.bsmArgs[1] instanceof Handle target
                    && target.getName().equals(CONSTRUCTOR)) {
                constructors.add(new Constructor(target.getOwner(), target.getDesc()));
            }
        }
    }

    /** Identifies a field. */
    static String key(String owner, String name) {
        return owner + "." + name;
    }

    /** A place in the source that can change the content of the field; empty if the content is constant. */
    Optional<String> placeOfChange(String field) {
        return fieldsWithMutableContent.contains(field)
                ? Optional.ofNullable(placesOfChanges.get(field))
                : Optional.empty();
    }

    private boolean accessesField(AbstractInsnNode instruction) {
        return instruction instanceof FieldInsnNode use && fields.contains(key(use.owner, use.name));
    }

    /** Assumes that {@code method} changes all fields that it uses. */
    private void assumeChanges(ClassNode type, MethodNode method) {
        for (AbstractInsnNode each : method.instructions) {
            if (accessesField(each)) {
                FieldInsnNode field = (FieldInsnNode) each;
                String key = key(field.owner, field.name);
                fieldsWithMutableContent.add(key);
                placesOfChanges.putIfAbsent(key, type.sourceFile + ":" + StaticFieldScanner.line(each));
            }
        }
    }

    private void analyze(ClassNode type, MethodNode method) {
        if ((long) method.instructions.size() * (method.maxLocals + method.maxStack) > MAX_ANALYZED_VALUES) {
            assumeChanges(type, method);
            return;
        }
        try {
            new Analyzer<>(new UseInterpreter(type.sourceFile, method)).analyze(type.name, method);
        } catch (AnalyzerException e) {
            if (mergeCost <= MAX_MERGE_COST) {
                throw new IllegalStateException(type.name + "." + method.name + " cannot be analysed", e);
            }
            assumeChanges(type, method);
        }
    }

    /**
     * Tracks which instructions have created each value, and inspects what happens to the values of the examined
     * fields.
     */
    private final class UseInterpreter extends SourceInterpreter {
        private final String sourceFile;
        private final MethodNode method;

        UseInterpreter(String sourceFile, MethodNode method) {
            super(Opcodes.ASM9);
            this.sourceFile = sourceFile;
            this.method = method;
        }

        @Override
        public SourceValue merge(SourceValue left, SourceValue right) {
            SourceValue merged = super.merge(left, right);
            mergeCost += merged.insns.size() == left.insns.size()
                    ? right.insns.size()
                    : NEW_SET_COST + (long) NEW_SOURCE_COST * merged.insns.size();
            if (mergeCost > MAX_MERGE_COST) {
                throw new IllegalStateException("the analysis needs too much time or memory");
            }
            return merged;
        }

        /**
         * Whether changes to the field that {@code access} reads are part of its initialisation. A constructor that can
         * be called at any time initialises only the fields of its own object.
         */
        private boolean isInitialising(AbstractInsnNode access) {
            if (!lateConstructors.contains(method)) {
                return method.name.startsWith("<");
            }
            return access.getOpcode() == Opcodes.GETFIELD
                    && StaticFieldScanner.predecessor(access) instanceof VarInsnNode load
                    && load.var == 0;
        }

        private void recordChange(AbstractInsnNode instruction, SourceValue value) {
            for (AbstractInsnNode source : value.insns) {
                if (accessesField(source) && !isInitialising(source)) {
                    FieldInsnNode field = (FieldInsnNode) source;
                    placesOfChanges.putIfAbsent(
                            key(field.owner, field.name), sourceFile + ":" + StaticFieldScanner.line(instruction));
                }
            }
        }

        private void recordAssignment(AbstractInsnNode instruction, SourceValue value) {
            recordChange(instruction, value);
            if (accessesField(instruction) && !value.insns.stream().allMatch(this::isImmutable)) {
                FieldInsnNode field = (FieldInsnNode) instruction;
                fieldsWithMutableContent.add(key(field.owner, field.name));
            }
        }

        /** As in {@code List.of(1, 2).reversed()}: the method has no arguments, so the previous result is its receiver. */
        private boolean isViewOfImmutable(AbstractInsnNode source) {
            return source instanceof MethodInsnNode call
                    && VIEWS.matcher(call.owner + "." + call.name + call.desc).matches()
                    && StaticFieldScanner.predecessor(call) instanceof MethodInsnNode receiver
                    && isImmutable(receiver);
        }

        private boolean isImmutable(AbstractInsnNode source) {
            return source.getOpcode() == Opcodes.ACONST_NULL
                    || isViewOfImmutable(source)
                    || (source instanceof MethodInsnNode call
                            && IMMUTABLE_RESULTS
                                    .matcher(call.owner + "." + call.name)
                                    .matches());
        }

        @Override
        public SourceValue copyOperation(AbstractInsnNode instruction, SourceValue value) {
            return value.insns.isEmpty() ? super.copyOperation(instruction, value) : value;
        }

        @Override
        public SourceValue unaryOperation(AbstractInsnNode instruction, SourceValue value) {
            switch (instruction.getOpcode()) {
                case Opcodes.PUTSTATIC -> recordAssignment(instruction, value);
                case Opcodes.ARETURN -> recordChange(instruction, value);
                case Opcodes.CHECKCAST -> {
                    String type = ((TypeInsnNode) instruction).desc;
                    if (type.startsWith("java/util/") || type.startsWith("[")) {
                        return value;
                    }
                }
                default -> {}
            }
            return super.unaryOperation(instruction, value);
        }

        @Override
        public SourceValue binaryOperation(AbstractInsnNode instruction, SourceValue first, SourceValue second) {
            if (instruction.getOpcode() == Opcodes.PUTFIELD) {
                recordAssignment(instruction, second);
            }
            return instruction.getOpcode() == Opcodes.AALOAD
                    ? first // the element can be an array, too
                    : super.binaryOperation(instruction, first, second);
        }

        @Override
        public SourceValue ternaryOperation(
                AbstractInsnNode instruction, SourceValue array, SourceValue index, SourceValue element) {
            recordChange(instruction, array);
            recordChange(instruction, element);
            return super.ternaryOperation(instruction, array, index, element);
        }

        @Override
        public SourceValue naryOperation(AbstractInsnNode instruction, List<? extends SourceValue> values) {
            SourceValue result = super.naryOperation(instruction, values);
            if (instruction instanceof MethodInsnNode call) {
                boolean hasReceiver = call.getOpcode() != Opcodes.INVOKESTATIC;
                for (int i = 0; i < values.size(); i++) {
                    boolean isReceiver = hasReceiver && i == 0;
                    if (isReceiver ? !isReading(call) : !isReadingArgument(call, i)) {
                        recordChange(instruction, values.get(i));
                    }
                }
                boolean returnsPart = hasReceiver && isReading(call) && !isScalar(Type.getReturnType(call.desc));
                return returnsPart && values.get(0).insns.stream().anyMatch(FieldUses.this::accessesField)
                        ? values.get(0)
                        : result;
            } else if (instruction instanceof InvokeDynamicInsnNode lambda && !isReading(lambda)) {
                values.forEach(each -> recordChange(instruction, each));
            }
            return result;
        }

        private static boolean isScalar(Type type) {
            return type.getSort() < Type.ARRAY || type.getClassName().equals("java.lang.String");
        }

        /** Whether a call only reads its receiver. Also true if the receiver is not a collection or array. */
        private static boolean isReading(MethodInsnNode call) {
            return !(call.owner.startsWith("java/util/") || call.owner.startsWith("["))
                    || READING_METHODS.matcher(call.name).matches();
        }

        private static boolean isReadingArgument(MethodInsnNode call, int index) {
            boolean isTarget = call.name.equals("arraycopy") && index == 2;
            return !isTarget
                    && ARGUMENT_READERS.matcher(call.owner + "." + call.name).matches();
        }

        /** Whether a concatenation of strings, a switch or a method reference only reads the values that it uses. */
        private static boolean isReading(InvokeDynamicInsnNode lambda) {
            return lambda.name.matches("makeConcatWithConstants|typeSwitch|enumSwitch")
                    || (lambda.bsmArgs.length > 1
                            && lambda.bsmArgs[1] instanceof Handle target
                            && target.getOwner().startsWith("java/util/")
                            && READING_METHODS.matcher(target.getName()).matches());
        }
    }
}
