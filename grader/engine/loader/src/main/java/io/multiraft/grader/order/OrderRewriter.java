// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.order;

import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.SimpleRemapper;

/** Redirects a class of the code under test to the replacements in this package. */
public final class OrderRewriter extends ClassVisitor {
    private static final String PACKAGE = "io/multiraft/grader/order/";
    private static final String HASH_CODES = PACKAGE + "HashCodes";
    private static final String OF_OBJECT = "(Ljava/lang/Object;)I";
    private static final String OF_ARRAY = "([Ljava/lang/Object;)I";

    /** These replacements are subclasses, so only the creation of an object changes. */
    private static final Map<String, String> SUBCLASSES = Map.of(
            "java/util/HashMap", PACKAGE + "SeededHashMap",
            "java/util/HashSet", PACKAGE + "SeededHashSet",
            "java/util/IdentityHashMap", PACKAGE + "SeededIdentityMap");

    /** The views of these classes cannot be overridden, so each mention of them changes. */
    private static final Map<String, String> OTHER_CLASSES = Map.of(
            "java/util/concurrent/ConcurrentHashMap", PACKAGE + "SeededConcurrentMap",
            "java/util/concurrent/ConcurrentHashMap$KeySetView", PACKAGE + "KeyView",
            "java/util/Hashtable", PACKAGE + "SeededConcurrentMap",
            "java/util/Dictionary", PACKAGE + "SeededConcurrentMap");

    /** A static method of a key is replaced if the value has one with the same name and parameters. */
    private static final Map<String, Class<?>> FACTORIES = Map.of(
            "java/util/Set", ImmutableSets.class,
            "java/util/Map", ImmutableMaps.class,
            "java/util/HashMap", SeededHashMap.class,
            "java/util/HashSet", SeededHashSet.class,
            "java/util/stream/Collectors", SeededCollectors.class);

    private OrderRewriter(ClassVisitor next) {
        super(Opcodes.ASM9, next);
    }

    /** The new class file. */
    public static byte[] rewrite(byte[] classFile) {
        ClassWriter writer = new ClassWriter(0);
        ClassVisitor remapper = new ClassRemapper(writer, new SimpleRemapper(Opcodes.ASM9, OTHER_CLASSES));
        new ClassReader(classFile).accept(new OrderRewriter(remapper), 0);
        return writer.toByteArray();
    }

    /** Whether rewritten code may load the class with this name. */
    public static boolean provides(String className) {
        return className.startsWith(OrderRewriter.class.getPackageName() + ".");
    }

    @Override
    public void visit(int version, int access, String name, String signature, String superName, String[] interfaces) {
        super.visit(version, access, name, signature, SUBCLASSES.getOrDefault(superName, superName), interfaces);
    }

    /** The replacement of {@code KeySetView} is no nested class. */
    @Override
    public void visitInnerClass(String name, String outerName, String innerName, int access) {
        if (!OTHER_CLASSES.containsKey(name)) {
            super.visitInnerClass(name, outerName, innerName, access);
        }
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        MethodVisitor next = super.visitMethod(access, name, descriptor, signature, thrown);
        return new Instructions(name.equals("<clinit>") ? new Initializer(next) : next, name.contains("hashCode"));
    }

    private static final class Instructions extends MethodVisitor {
        /** Whether this is a method {@code hashCode}, or a lambda in one. */
        private final boolean isHashMethod;

        Instructions(MethodVisitor next, boolean isHashMethod) {
            super(Opcodes.ASM9, next);
            this.isHashMethod = isHashMethod;
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? SUBCLASSES.getOrDefault(type, type) : type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            int tag = switch (opcode) {
                case Opcodes.INVOKESTATIC -> Opcodes.H_INVOKESTATIC;
                case Opcodes.INVOKESPECIAL -> Opcodes.H_INVOKESPECIAL;
                default -> Opcodes.H_INVOKEVIRTUAL;
            };
            Handle call = replace(new Handle(tag, owner, name, descriptor, isInterface));
            super.visitMethodInsn(
                    call.getTag() == Opcodes.H_INVOKESTATIC ? Opcodes.INVOKESTATIC : opcode,
                    call.getOwner(),
                    call.getName(),
                    call.getDesc(),
                    call.isInterface());
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            if (!bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")) {
                super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
                return;
            }
            Handle target = replace((Handle) arguments[1]);
            Object[] replaced = arguments.clone();
            replaced[1] = target;
            // In value::hashCode, the captured value must now have exactly the type of the static method's parameter.
            boolean capturesHashed = target.getOwner().equals(HASH_CODES) && !descriptor.startsWith("()");
            String captured = capturesHashed ? "(Ljava/lang/Object;)" + Type.getReturnType(descriptor) : descriptor;
            super.visitInvokeDynamicInsn(name, captured, bootstrap, replaced);
        }

        private Handle replace(Handle call) {
            String owner = call.getOwner();
            String method = call.getName() + call.getDesc();
            return switch (call.getTag()) {
                case Opcodes.H_INVOKESPECIAL, Opcodes.H_NEWINVOKESPECIAL ->
                    new Handle(
                            call.getTag(),
                            SUBCLASSES.getOrDefault(owner, owner),
                            call.getName(),
                            call.getDesc(),
                            call.isInterface());
                case Opcodes.H_INVOKESTATIC -> replaceStatic(call);
                default -> method.equals("hashCode()I") ? hashing("hashCode", OF_OBJECT) : call;
            };
        }

        private Handle replaceStatic(Handle call) {
            Class<?> factory = FACTORIES.get(call.getOwner());
            if (factory != null && declares(factory, call)) {
                return staticCall(Type.getInternalName(factory), call.getName(), call.getDesc());
            }
            return switch (call.getOwner() + "." + call.getName() + call.getDesc()) {
                case "java/util/Objects.hashCode" + OF_OBJECT -> hashing("hashCode", OF_OBJECT);
                case "java/util/Objects.hash" + OF_ARRAY, "java/util/Arrays.hashCode" + OF_ARRAY ->
                    hashing("hash", OF_ARRAY);
                default -> call;
            };
        }

        private Handle hashing(String name, String descriptor) {
            return staticCall(HASH_CODES, isHashMethod ? name : "repeatableH" + name.substring(1), descriptor);
        }
    }

    private static Handle staticCall(String owner, String name, String descriptor) {
        return new Handle(Opcodes.H_INVOKESTATIC, owner, name, descriptor, false);
    }

    private static boolean declares(Class<?> factory, Handle call) {
        return Stream.of(factory.getDeclaredMethods())
                .anyMatch(method -> Modifier.isPublic(method.getModifiers())
                        && method.getName().equals(call.getName())
                        && Type.getMethodDescriptor(method).equals(call.getDesc()));
    }

    /** Reports the beginning and the end of a static initialiser. */
    private static final class Initializer extends MethodVisitor {
        private final Label start = new Label();

        Initializer(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitCode() {
            super.visitCode();
            report("begin");
            super.visitLabel(start);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.RETURN) {
                report("end");
            }
            super.visitInsn(opcode);
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            Label handler = new Label();
            super.visitLabel(handler);
            super.visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
            report("end");
            super.visitInsn(Opcodes.ATHROW);
            super.visitTryCatchBlock(start, handler, handler, null); // the last one, so that other handlers come first
            super.visitMaxs(Math.max(1, maxStack), maxLocals);
        }

        private void report(String method) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, PACKAGE + "Initializers", method, "()V", false);
        }
    }
}
