// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import io.multiraft.grader.compat.EarlierApi.Member;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.service.Application;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * Rewrites classes that were compiled against {@link ApiStubs}: old names become today's, and a class that implements
 * a changed interface implements its adapter instead.
 */
final class ClassTranslation extends Remapper {
    private static final String ADAPTERS = Type.getInternalName(Adapters.class);
    private static final String APPLICATION = Type.getInternalName(Application.class);
    private static final String ENCODED_COMMAND = "(Lcom/google/protobuf/ByteString;";
    private static final Set<String> METHODS_WITH_COMMAND = Set.of("execute", "read", "sessionScope");

    private final EarlierApi api;
    private final Map<String, String> adapters;
    private final String copiedAdapters;

    ClassTranslation(EarlierApi api, String packageName) {
        super(Opcodes.ASM9);
        this.api = api;
        this.adapters = new HashMap<>(api.adapters);
        this.copiedAdapters = packageName.replace('.', '/') + "/Adapters_" + api.release();
        if (packageName.endsWith("lab2")) {
            adapters.replace(APPLICATION, Type.getInternalName(Adapters.OldStore.class));
        } else if (packageName.endsWith("lab3")) {
            adapters.replace(APPLICATION, Type.getInternalName(Adapters.OldConfigApplication.class));
        }
    }

    void translate(Path folder) {
        if (adapters.isEmpty() && api.types.isEmpty() && api.members.isEmpty()) {
            return;
        }
        List<ClassNode> classes = new ArrayList<>();
        for (Path file : FileAccess.filesIn(folder)) {
            classes.add(withAdapters(parse(FileAccess.readBytes(file))));
        }
        for (Class<?> adapter : Adapters.class.getNestMembers()) {
            classes.add(parse(ApiStubs.classFileOf(Type.getInternalName(adapter))));
        }
        Map<String, byte[]> translated = new HashMap<>();
        for (ClassNode type : classes) {
            ClassWriter writer = new ClassWriter(0);
            type.accept(new ClassRemapper(writer, this));
            translated.put(map(type.name) + ".class", writer.toByteArray());
        }
        FileAccess.writeAll(folder, translated);
    }

    private static ClassNode parse(byte[] classFile) {
        ClassNode node = new ClassNode();
        new ClassReader(classFile).accept(node, 0);
        return node;
    }

    private ClassNode withAdapters(ClassNode type) {
        type.interfaces.replaceAll(name -> adapters.getOrDefault(name, name));
        type.methods.forEach(method -> method.instructions.forEach(this::redirect));
        return type;
    }

    private void redirect(AbstractInsnNode instruction) {
        if (instruction instanceof MethodInsnNode call && call.getOpcode() == Opcodes.INVOKESPECIAL) {
            call.owner = adapters.getOrDefault(call.owner, call.owner); // Application.super.sessionScope(command)
        } else if (instruction instanceof MethodInsnNode call && needsDecoding(call.owner, call.name, call.desc)) {
            call.setOpcode(Opcodes.INVOKESTATIC);
            call.owner = ADAPTERS;
            call.desc = withApplication(call.desc);
            call.itf = false;
        } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
            lambda.name = mapMethodName(Type.getReturnType(lambda.desc).getInternalName(), lambda.name, lambda.desc);
            Arrays.setAll(lambda.bsmArgs, i -> redirectMethodReference(lambda.bsmArgs[i]));
        }
    }

    private Object redirectMethodReference(Object argument) {
        return argument instanceof Handle method && needsDecoding(method.getOwner(), method.getName(), method.getDesc())
                ? new Handle(
                        Opcodes.H_INVOKESTATIC, ADAPTERS, method.getName(), withApplication(method.getDesc()), false)
                : argument;
    }

    private static boolean needsDecoding(String owner, String name, String descriptor) {
        return owner.equals(APPLICATION)
                && METHODS_WITH_COMMAND.contains(name)
                && descriptor.startsWith(ENCODED_COMMAND);
    }

    private static String withApplication(String descriptor) {
        return "(L" + APPLICATION + ";" + descriptor.substring(1);
    }

    @Override
    public String map(String type) {
        return type.startsWith(ADAPTERS)
                ? copiedAdapters + type.substring(ADAPTERS.length())
                : api.types.getOrDefault(type, type);
    }

    @Override
    public String mapMethodName(String owner, String name, String descriptor) {
        boolean isTodaysNameOfRenamedType = api.types.containsValue(owner);
        return isTodaysNameOfRenamedType
                ? name
                : api.members.getOrDefault(new Member(EarlierApi.ownerOf(map(owner)), name), name);
    }

    @Override
    public String mapFieldName(String owner, String name, String descriptor) {
        return mapMethodName(owner, name, descriptor);
    }
}
