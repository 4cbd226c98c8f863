// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A value in a {@link Text}. Its type follows from the last word of its name, so {@code commitIndex} is an index.
 *
 * @param name name of the parameter in the catalogue
 * @param value a whole number or a string
 */
public record Argument(String name, Type type, Object value) {

    /** What an argument stands for. */
    public enum Type {
        /** The address of a server. */
        SERVER("server|leader|follower|candidate|voter"),
        /** The address of a client. */
        CLIENT("client"),
        TERM("term"),
        /** An index of the log. */
        INDEX("index|indices"),
        KEY("key"),
        BUCKET("bucket"),
        /** The id of a group. */
        GROUP("group|gid"),
        /** The version of a configuration. */
        VERSION("version"),
        /** The number of an event of the simulation. */
        EVENT("event"),
        /** Any other whole number. */
        NUMBER(""),
        /** Any other string. */
        TEXT("");

        private final Pattern lastWords;

        Type(String lastWords) {
            this.lastWords = Pattern.compile("(?i)(" + lastWords + ")s?");
        }

        /** Name of the type in JSON. */
        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Makes the value a {@code Long} if it is a whole number, which JSON may have read as an {@code Integer}. */
    public Argument {
        value = value instanceof Integer number ? (Object) number.longValue() : value;
    }

    static Argument of(String name, Object value) {
        String lastWord = name.replaceFirst(".*(?=[A-Z])", "");
        Type type = Stream.of(Type.values())
                .filter(each -> each.lastWords.matcher(lastWord).matches())
                .findFirst()
                .orElse(value instanceof Long ? Type.NUMBER : Type.TEXT);
        return new Argument(name, type, value);
    }
}
