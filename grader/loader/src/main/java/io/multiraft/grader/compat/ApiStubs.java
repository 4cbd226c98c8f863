// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import com.google.common.collect.HashBiMap;
import com.google.common.io.Resources;
import io.multiraft.grader.compat.EarlierApi.Member;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.service.Application;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Derives the stubs of an {@link EarlierApi} from today's given code. They keep today's names next to the old ones,
 * because a student who has begun a lab with an earlier release continues it with today's handout.
 */
final class ApiStubs {
    private static final String APPLICATION = Type.getInternalName(Application.class);

    private final EarlierApi api;
    private final Map<String, String> oldTypes;
    private final Map<Member, String> oldMembers = new HashMap<>();
    private final Map<String, byte[]> stubs = new HashMap<>();

    ApiStubs(EarlierApi api) {
        this.api = api;
        this.oldTypes = HashBiMap.create(api.types).inverse();
        api.members.forEach((old, name) -> oldMembers.put(new Member(old.type(), name), old.name()));
    }

    void write(List<Path> classPath, Path folder) throws IOException {
        for (Path element : classPath) {
            if (Files.isDirectory(element)) {
                addClassesIn(element);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(element)) {
                    addClassesIn(jar.getPath("/"));
                }
            }
        }
        FileAccess.writeAll(folder, stubs);
    }

    private void addClassesIn(Path root) {
        FileAccess.filesIn(root.resolve("io/multiraft")).stream()
                .filter(file -> FileAccess.relativePath(root, file).matches("io/multiraft/(?!lab\\d|host).*\\.class"))
                .forEach(file -> addStub(FileAccess.readBytes(file)));
    }

    private void addStub(byte[] classFile) {
        ClassNode today = parse(classFile, new OldNames(false));
        ClassNode old = parse(classFile, new OldNames(true));
        if (!old.name.equals(today.name)) {
            add(today);
            add(old);
            return;
        }
        if (api.adapters.containsKey(today.name)) {
            ClassNode adapter = parse(classFileOf(api.adapters.get(today.name)), new OldNames(true));
            addMissing(adapter.methods, old.methods, ApiStubs::nameAndParameters);
            old.methods = adapter.methods;
            old.signature = null;
        }
        addMissing(old.methods, today.methods, ApiStubs::nameAndParameters);
        if (old.name.equals(APPLICATION) && api.adapters.containsKey(APPLICATION)) {
            // Old code knows no decoded commands, and often has a method "decode" of its own.
            old.methods.removeIf(method -> method.desc.contains(Type.getDescriptor(Object.class)));
        }
        addMissing(old.fields, today.fields, field -> field.name);
        addMissing(old.innerClasses, today.innerClasses, inner -> inner.name);
        if (old.permittedSubclasses != null) {
            addMissing(old.permittedSubclasses, today.permittedSubclasses, name -> name);
        }
        old.fields.removeIf(field -> api.newConstants.contains(new Member(old.name, field.name)));
        add(old);
    }

    private void add(ClassNode stub) {
        ClassWriter writer = new ClassWriter(0);
        stub.accept(writer);
        stubs.put(stub.name + ".class", writer.toByteArray());
    }

    private static ClassNode parse(byte[] classFile, Remapper names) {
        ClassNode node = new ClassNode();
        new ClassReader(classFile).accept(new ClassRemapper(node, names), ClassReader.SKIP_CODE);
        return node;
    }

    /** The class file of a class of the grader. */
    static byte[] classFileOf(String type) {
        return FileAccess.unchecked(
                () -> Resources.toByteArray(Resources.getResource(Adapters.class, "/" + type + ".class")));
    }

    private static <T> void addMissing(List<T> list, List<T> more, Function<T, String> key) {
        Set<String> present = new HashSet<>(list.stream().map(key).toList());
        more.stream().filter(each -> !present.contains(key.apply(each))).forEach(list::add);
    }

    private static String nameAndParameters(MethodNode method) {
        return method.name + method.desc.substring(0, method.desc.indexOf(')'));
    }

    /** Maps today's names to the old ones if {@code renames}. An old application has no type parameter either way. */
    private final class OldNames extends Remapper {
        private final boolean renames;

        OldNames(boolean renames) {
            super(Opcodes.ASM9);
            this.renames = renames;
        }

        @Override
        public String map(String type) {
            return renames ? oldTypes.getOrDefault(type, type) : type;
        }

        @Override
        public String mapMethodName(String owner, String name, String descriptor) {
            return renames ? oldMembers.getOrDefault(new Member(EarlierApi.ownerOf(owner), name), name) : name;
        }

        @Override
        public String mapFieldName(String owner, String name, String descriptor) {
            return mapMethodName(owner, name, descriptor);
        }

        @Override
        public String mapSignature(String signature, boolean isTypeSignature) {
            return signature == null || !api.adapters.containsKey(APPLICATION)
                    ? super.mapSignature(signature, isTypeSignature)
                    : super.mapSignature(signature.replaceAll(APPLICATION + "<[^>]*>", APPLICATION), isTypeSignature);
        }
    }
}
