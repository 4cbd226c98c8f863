// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.util.ArrayList;
import java.util.List;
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
        return new Parser(field.signature != null ? field.signature : field.desc).parse();
    }

    /** The type with this name, without arguments. */
    static GenericType of(String name) {
        return new GenericType(name, List.of());
    }

    boolean isPrimitive() {
        return name.length() == 1 && "BCDFIJSZ".contains(name);
    }

    /** Parses the signature of a field, as section 4.7.9.1 of the Java Virtual Machine Specification defines it. */
    private static final class Parser {
        private final String signature;
        private int position;

        Parser(String signature) {
            this.signature = signature;
        }

        private GenericType parse() {
            char kind = signature.charAt(position++);
            return switch (kind) {
                case '+', '-' -> parse(); // a wildcard with a bound
                case '*' -> of("?");
                case '[' -> new GenericType(ARRAY, List.of(parse()));
                case 'T' -> typeVariable();
                case 'L' -> classType();
                default -> of(String.valueOf(kind));
            };
        }

        private GenericType typeVariable() {
            position = signature.indexOf(';', position) + 1;
            return of("?");
        }

        private GenericType classType() {
            StringBuilder name = new StringBuilder();
            List<GenericType> arguments = new ArrayList<>();
            for (char next = signature.charAt(position++); next != ';'; next = signature.charAt(position++)) {
                if (next == '<') {
                    while (signature.charAt(position) != '>') {
                        arguments.add(parse());
                    }
                    position++;
                } else {
                    name.append(next == '.' ? '$' : next); // '.' precedes an inner class of a generic class
                }
            }
            return new GenericType(name.toString(), List.copyOf(arguments));
        }
    }
}
