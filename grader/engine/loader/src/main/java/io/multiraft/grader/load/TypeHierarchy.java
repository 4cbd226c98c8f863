// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.google.common.io.Resources;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;

/**
 * The classes under test and all types that they use, as their class files describe them. No class is loaded. Types are
 * identified by their internal names, for example {@code java/util/List}.
 */
final class TypeHierarchy {
    private static final String OBJECT = "java/lang/Object";

    /** Types of the libraries and the framework, without the code of their methods; they never change. */
    private static final Map<String, Optional<ClassNode>> LIBRARY_TYPES = new ConcurrentHashMap<>();

    private final Map<String, ClassNode> ownTypes = new HashMap<>();

    TypeHierarchy(Collection<ClassNode> ownTypes) {
        ownTypes.forEach(each -> this.ownTypes.put(each.name, each));
    }

    /** The classes in {@code folder} and its subfolders. {@code options} are those of {@link ClassReader}. */
    static List<ClassNode> classesIn(Path folder, int options) {
        return FileAccess.filesIn(folder).stream()
                .filter(file -> file.toString().endsWith(".class"))
                .map(file -> parse(FileAccess.readBytes(file), options))
                .toList();
    }

    private static ClassNode parse(byte[] classFile, int options) {
        ClassNode type = new ClassNode();
        new ClassReader(classFile).accept(type, options);
        return type;
    }

    /** Whether {@code type} belongs to the classes under test. */
    boolean isOwn(String type) {
        return ownTypes.containsKey(type);
    }

    /** The classes under test that are {@code type} or extend or implement it. */
    List<ClassNode> ownSubtypes(String type) {
        return ownTypes.values().stream()
                .filter(each -> isSubtype(each.name, type, new HashSet<>()))
                .toList();
    }

    /** Visits each type once, because the number of paths to it can grow exponentially. */
    private boolean isSubtype(String type, String supertype, Set<String> visited) {
        return type.equals(supertype)
                || (visited.add(type) && supertypes(type).anyMatch(each -> isSubtype(each, supertype, visited)));
    }

    /** The declaration of {@code type}; empty if there is no such class. */
    Optional<ClassNode> declaration(String type) {
        ClassNode own = ownTypes.get(type);
        return own != null ? Optional.of(own) : LIBRARY_TYPES.computeIfAbsent(type, TypeHierarchy::readLibraryType);
    }

    private static Optional<ClassNode> readLibraryType(String type) {
        return Optional.ofNullable(TypeHierarchy.class.getClassLoader().getResource(type + ".class"))
                .map(file -> FileAccess.unchecked(() -> Resources.toByteArray(file)))
                .map(classFile -> parse(classFile, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG));
    }

    private Stream<String> supertypes(String type) {
        return declaration(type).stream()
                .flatMap(each -> Stream.concat(Stream.ofNullable(each.superName), each.interfaces.stream()));
    }

    /**
     * Returns the type that declares a member: {@code type} or one of its supertypes. Instead of a non-public class of
     * a library, such as {@code AbstractStringBuilder}, returns the public class that inherits from it.
     */
    String declaringType(String type, String member, String descriptor) {
        return declaringType(type, type, member, descriptor, new HashSet<>())
                .orElse(type.startsWith("[") || isDeclaredInObject(member, descriptor) ? OBJECT : type);
    }

    private Optional<String> declaringType(
            String type, String visibleType, String member, String descriptor, Set<String> visited) {
        Optional<ClassNode> declaration = declaration(type);
        if (declaration.isEmpty() || !visited.add(type)) {
            return Optional.empty();
        }
        boolean isVisible = isOwn(type) || (declaration.get().access & Opcodes.ACC_PUBLIC) != 0;
        String visible = isVisible ? type : visibleType;
        if (declares(declaration.get(), member, descriptor)) {
            return Optional.of(visible);
        }
        return supertypes(type)
                .flatMap(each -> declaringType(each, visible, member, descriptor, visited).stream())
                .filter(each -> isInherited(each, member, descriptor))
                .findFirst();
    }

    /** Subtypes do not inherit the static and private methods of an interface. */
    private boolean isInherited(String type, String member, String descriptor) {
        return declaration(type).filter(each -> (each.access & Opcodes.ACC_INTERFACE) != 0).stream()
                .flatMap(each -> each.methods.stream())
                .filter(each -> each.name.equals(member) && each.desc.equals(descriptor))
                .allMatch(each -> (each.access & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE)) == 0);
    }

    /** The library types from which the classes under test inherit their implementation of a method of {@code type}. */
    Stream<String> libraryImplementations(String type, String method, String descriptor) {
        return ownSubtypes(type).stream()
                .map(each -> declaringType(each.name, method, descriptor))
                .filter(each -> !isOwn(each));
    }

    /** Interfaces inherit the methods of {@link Object} without extending it. */
    private boolean isDeclaredInObject(String member, String descriptor) {
        return declares(declaration(OBJECT).orElseThrow(), member, descriptor);
    }

    private static boolean declares(ClassNode type, String member, String descriptor) {
        return descriptor.startsWith("(")
                ? type.methods.stream().anyMatch(each -> each.name.equals(member) && each.desc.equals(descriptor))
                : type.fields.stream().anyMatch(each -> each.name.equals(member));
    }
}
