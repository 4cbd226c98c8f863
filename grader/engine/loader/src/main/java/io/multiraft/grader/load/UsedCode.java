// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.common.graph.Traverser;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * The methods of a lab that the given code can reach through its factories. It reads the class files, because only the
 * compiler knows whether a name means a class of the skeleton or one of the student's own. No code is run.
 */
final class UsedCode {
    private static final String CONSTRUCTOR = "<init>";
    private static final String STATIC_INITIALIZER = "<clinit>()V";

    private final Map<String, ClassNode> classes = new HashMap<>();

    /** The methods by their class and their name with the descriptor. */
    private final Table<String, String, MethodNode> methods = HashBasedTable.create();

    private final SetMultimap<String, String> directSubtypes = HashMultimap.create();
    private final Set<String> instantiated = new HashSet<>();

    /** For each type, the methods that used code calls on it. */
    private final SetMultimap<String, String> calls = HashMultimap.create();

    private final Set<MethodNode> used = new HashSet<>();
    private final Deque<MethodNode> unvisited = new ArrayDeque<>();

    /** For each source file, the lines that have instructions, and whether they are used. */
    private final Map<String, NavigableMap<Integer, Boolean>> lines = new HashMap<>();

    UsedCode(CompiledPackage compiled) {
        TypeHierarchy.classesIn(Path.of(compiled.folder()), ClassReader.SKIP_FRAMES)
                .forEach(this::add);
        for (Class<?> factory : Layer.allFactories()) {
            withSubtypes(Type.getInternalName(factory)).forEach(type -> useCall(type, CONSTRUCTOR, "()V"));
        }
        while (!unvisited.isEmpty()) {
            unvisited.remove().instructions.forEach(this::visit);
        }
        classes.values().forEach(this::addLines);
    }

    /**
     * Whether a line is in a used method. A comment belongs to the method of the next instruction. Without any factory,
     * nothing is known, so all lines count as used.
     *
     * @param file the path below the source folder, for example {@code io/multiraft/lab1/Quorum.java}
     */
    boolean contains(String file, int line) {
        if (used.isEmpty() || !lines.containsKey(file)) {
            return true;
        }
        Map.Entry<Integer, Boolean> next = lines.get(file).ceilingEntry(line);
        return next != null && next.getValue();
    }

    /** Whether any method of the file is used. */
    boolean contains(String file) {
        return used.isEmpty() || !lines.containsKey(file) || lines.get(file).containsValue(true);
    }

    private void add(ClassNode type) {
        classes.put(type.name, type);
        type.methods.forEach(method -> methods.put(type.name, method.name + method.desc, method));
        directSupertypes(type.name).forEach(supertype -> directSubtypes.put(supertype, type.name));
    }

    private void visit(AbstractInsnNode instruction) {
        if (instruction instanceof MethodInsnNode call) {
            useCall(call.owner, call.name, call.desc);
        } else if (instruction instanceof FieldInsnNode field) {
            initialize(field.owner);
        } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
            instantiate(Type.getReturnType(lambda.desc).getInternalName());
            for (Object argument : lambda.bsmArgs) {
                if (argument instanceof Handle target) {
                    useCall(target.getOwner(), target.getName(), target.getDesc());
                }
            }
        }
    }

    private void useCall(String owner, String name, String descriptor) {
        String signature = name + descriptor;
        if (!classes.containsKey(owner) || !calls.put(owner, signature)) {
            return;
        }
        initialize(owner);
        useInherited(owner, signature);
        if (name.equals(CONSTRUCTOR)) {
            instantiate(owner);
            return;
        }
        for (String subtype : withSubtypes(owner)) {
            if (instantiated.contains(subtype)) {
                useInherited(subtype, signature);
            }
        }
    }

    /** Code outside of the lab can call each method that one of its own types declares. */
    private void instantiate(String type) {
        if (!classes.containsKey(type) || !instantiated.add(type)) {
            return;
        }
        for (String supertype : withSupertypes(type)) {
            Set<String> callable = classes.containsKey(supertype) ? calls.get(supertype) : signaturesOf(supertype);
            for (String signature : callable) {
                if (!signature.startsWith(CONSTRUCTOR)) {
                    useInherited(type, signature);
                }
            }
        }
    }

    private static Set<String> signaturesOf(String givenType) {
        try {
            Class<?> type = Class.forName(givenType.replace('/', '.'), false, UsedCode.class.getClassLoader());
            return Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                    .map(method -> method.getName() + Type.getMethodDescriptor(method))
                    .collect(Collectors.toSet());
        } catch (ClassNotFoundException e) {
            return Set.of(); // the class that extends it cannot be loaded either, which a grading reports
        }
    }

    private void initialize(String type) {
        withSupertypes(type).forEach(each -> use(methods.get(each, STATIC_INITIALIZER)));
    }

    /** Uses the nearest implementation of a method. */
    private void useInherited(String type, String signature) {
        for (String supertype : withSupertypes(type)) {
            MethodNode method = methods.get(supertype, signature);
            if (method != null && method.instructions.size() > 0) {
                use(method);
                return;
            }
        }
    }

    private void use(MethodNode method) {
        if (method != null && used.add(method)) {
            unvisited.add(method);
        }
    }

    private Iterable<String> withSubtypes(String type) {
        return Traverser.<String>forGraph(directSubtypes::get).breadthFirst(type);
    }

    /** The superclasses come before the interfaces. The supertypes of types outside of the lab are left out. */
    private Iterable<String> withSupertypes(String type) {
        return Traverser.<String>forGraph(this::directSupertypes).depthFirstPreOrder(type);
    }

    private List<String> directSupertypes(String name) {
        List<String> supertypes = new ArrayList<>();
        ClassNode type = classes.get(name);
        if (type != null && type.superName != null) {
            supertypes.add(type.superName);
            supertypes.addAll(type.interfaces);
        }
        return supertypes;
    }

    private void addLines(ClassNode type) {
        String file = type.name.substring(0, type.name.lastIndexOf('/') + 1) + type.sourceFile;
        NavigableMap<Integer, Boolean> ofFile = lines.computeIfAbsent(file, key -> new TreeMap<>());
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions) {
                if (instruction instanceof LineNumberNode number) {
                    ofFile.merge(number.line, used.contains(method), Boolean::logicalOr);
                }
            }
        }
    }
}
