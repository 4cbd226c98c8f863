// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeApiTest {
    /** A misspelt name in the list would allow too much or too little. */
    @Test
    void allListedTypesAndMembersExist() throws ClassNotFoundException {
        for (Map.Entry<String, Set<String>> entry :
                NodeApi.listedMembersByType().entrySet()) {
            if (!entry.getKey().endsWith(".*")) {
                assertThat(entry.getValue()).as(entry.getKey()).isSubsetOf(members(classNamed(entry.getKey())));
            }
        }
    }

    private static Class<?> classNamed(String name) throws ClassNotFoundException {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            int last = name.lastIndexOf('.');
            if (last < 0) {
                throw e;
            }
            return classNamed(name.substring(0, last) + "$" + name.substring(last + 1));
        }
    }

    /** The names of all members that the type declares, and the signatures of its methods and constructors. */
    private static Set<String> members(Class<?> type) {
        Set<String> members = new HashSet<>(Arrays.stream(type.getDeclaredFields())
                .map(field -> field.getName())
                .toList());
        Stream.of(type.getDeclaredMethods())
                .forEach(method -> members.addAll(nameAndSignature(method.getName(), method.getParameterTypes())));
        Stream.of(type.getDeclaredConstructors())
                .forEach(constructor -> members.addAll(nameAndSignature("new", constructor.getParameterTypes())));
        return members;
    }

    private static List<String> nameAndSignature(String name, Class<?>[] parameters) {
        String types =
                String.join(",", Stream.of(parameters).map(Class::getTypeName).toList());
        return List.of(name, name + "(" + types + ")");
    }
}
