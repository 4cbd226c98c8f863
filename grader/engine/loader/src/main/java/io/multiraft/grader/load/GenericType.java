// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.lang.classfile.Signature;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.objectweb.asm.tree.FieldNode;

/**
 * The type of a field.
 *
 * @param name internal name, for example {@code java/util/List}; {@code [} for an array, whose component type is its
 *     only argument; one letter for a primitive type; {@code ?} for a type variable or a wildcard without bounds
 * @param arguments type arguments
 */
record GenericType(String name, List<GenericType> arguments) {
    static final String ARRAY = "[";

    /** The declared type of {@code field}. */
    static GenericType of(FieldNode field) {
        return of(Signature.parseFrom(field.signature != null ? field.signature : field.desc));
    }

    /** The type with this name, without arguments. */
    static GenericType of(String name) {
        return new GenericType(name, List.of());
    }

    private static GenericType of(Signature signature) {
        return switch (signature) {
            case Signature.BaseTypeSig primitive -> of(primitive.signatureString());
            case Signature.ArrayTypeSig array -> new GenericType(ARRAY, List.of(of(array.componentSignature())));
            case Signature.ClassTypeSig type -> ofClass(type);
            default -> of("?");
        };
    }

    /** An inner class of a generic class also has the arguments of that class. */
    private static GenericType ofClass(Signature.ClassTypeSig type) {
        Optional<GenericType> outer = type.outerType().map(GenericType::ofClass);
        List<GenericType> arguments =
                new ArrayList<>(outer.map(GenericType::arguments).orElse(List.of()));
        for (Signature.TypeArg argument : type.typeArgs()) {
            arguments.add(argument instanceof Signature.TypeArg.Bounded bounded ? of(bounded.boundType()) : of("?"));
        }
        return new GenericType(outer.map(each -> each.name + "$").orElse("") + type.className(), arguments);
    }

    boolean isPrimitive() {
        return name.length() == 1 && "BCDFIJSZ".contains(name);
    }
}
