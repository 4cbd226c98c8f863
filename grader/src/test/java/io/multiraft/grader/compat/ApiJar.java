// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import com.google.common.reflect.ClassPath;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.ClassNode;

/** A jar with the public Java signatures of the program on the class path, and without code. */
final class ApiJar {
    /** The given code, and what instructors import in their own tests and oracles. */
    private static final Pattern PUBLIC = Pattern.compile("io/multiraft/(?!grader/|solutions/|lab\\d/).*"
            + "|io/multiraft/grader/tests/\\w+"
            + "|io/multiraft/grader/check/(Property|Violation|raft/RaftOracle)");

    private static final int VISIBLE = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;

    private ApiJar() {}

    /** Writes the jar of a new release to the file that the argument names. */
    public static void main(String[] args) throws IOException {
        write(publicPartOf(allClasses()), Path.of(args[0]));
    }

    /** All class files of this project on the class path, by their internal names. */
    static SortedMap<String, byte[]> allClasses() throws IOException {
        SortedMap<String, byte[]> classes = new TreeMap<>();
        for (ClassPath.ClassInfo type :
                ClassPath.from(ApiJar.class.getClassLoader()).getAllClasses()) {
            if (type.getName().startsWith("io.multiraft.")
                    && !type.url().getPath().contains("/test-classes/")) {
                classes.put(
                        type.getName().replace('.', '/'), type.asByteSource().read());
            }
        }
        return classes;
    }

    /** The {@link #PUBLIC} types, and all types that their signatures lead to. */
    private static SortedMap<String, byte[]> publicPartOf(Map<String, byte[]> classes) {
        List<String> names = new ArrayList<>();
        classes.forEach((name, classFile) -> {
            if (PUBLIC.matcher(name).matches() && (new ClassReader(classFile).getAccess() & VISIBLE) != 0) {
                names.add(name);
            }
        });
        return signaturesOf(names, classes);
    }

    /** The internal names of the types in {@code jar}. */
    static List<String> namesIn(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(entry -> entry.getName().replace(".class", ""))
                    .toList();
        }
    }

    /** Those of {@code classes} that have these {@code names}, and all types that their signatures lead to. */
    static SortedMap<String, byte[]> signaturesOf(List<String> names, Map<String, byte[]> classes) {
        SortedMap<String, byte[]> stubs = new TreeMap<>();
        Deque<String> pending = new ArrayDeque<>(names);
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (classes.containsKey(name) && !stubs.containsKey(name)) {
                stubs.put(name, stubOf(classes.get(name), pending));
            }
        }
        return stubs;
    }

    private static byte[] stubOf(byte[] classFile, Deque<String> usedTypes) {
        ClassNode type = new ClassNode();
        new ClassReader(classFile).accept(type, ClassReader.SKIP_CODE);
        type.methods.removeIf(method -> (method.access & VISIBLE) == 0);
        type.fields.removeIf(field -> (field.access & VISIBLE) == 0);
        type.innerClasses.removeIf(inner ->
                !inner.name.equals(type.name) && (!type.name.equals(inner.outerName) || (inner.access & VISIBLE) == 0));
        type.nestMembers = null;
        type.permittedSubclasses = null;
        ClassWriter writer = new ClassWriter(0);
        type.accept(new ClassRemapper(writer, new Remapper(Opcodes.ASM9) {
            @Override
            public String map(String used) {
                usedTypes.add(used);
                return used;
            }
        }));
        return writer.toByteArray();
    }

    static Path write(SortedMap<String, byte[]> classes, Path file) throws IOException {
        try (JarOutputStream jar = new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            for (Map.Entry<String, byte[]> type : classes.entrySet()) {
                jar.putNextEntry(new ZipEntry(type.getKey() + ".class"));
                jar.write(type.getValue());
            }
        }
        return file;
    }
}
