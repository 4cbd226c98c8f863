// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.objectweb.asm.Type;

/**
 * The types and members that code under test may use. The file {@code node-api.txt} lists the allowed parts of the JDK,
 * protobuf and gRPC. The framework of the labs is allowed too, except for the code that connects nodes with real
 * networks and disks.
 *
 * <p>The methods that return a {@link Restriction} expect the JVM's internal names of types, for example
 * {@code java/util/Map$Entry}.
 */
final class NodeApi {
    private static final String FRAMEWORK = "io.multiraft.";
    private static final List<String> HOST_PACKAGES = List.of("io.multiraft.node.port.", "io.multiraft.host.");

    /** Matches the names of protobuf's reflection methods. No framework member with such a name is allowed. */
    private static final String REFLECTIVE_MEMBERS = "getDescriptor.*|getValueDescriptor|internal.*|register.*";

    private static final NodeApi INSTANCE = new NodeApi(readLines());

    /** The allowed members of a type. {@code names} is an allow list if {@code isAllowList}, otherwise a deny list. */
    private record Members(boolean isAllowList, Set<String> names) {
        boolean allows(String name, String nameWithParameters) {
            return isAllowList == (names.contains(name) || names.contains(nameWithParameters));
        }
    }

    private final Map<String, Members> types = new HashMap<>();
    private final Set<String> extendableTypes = new HashSet<>();

    private NodeApi(List<String> lines) {
        boolean inExtendableSection = false;
        for (String line : lines) {
            if (line.startsWith("[")) {
                inExtendableSection = line.equals("[extendable]");
            } else if (inExtendableSection) {
                extendableTypes.add(line);
            } else {
                List<String> words = List.of(line.split(" "));
                types.put(
                        words.get(0),
                        new Members(
                                words.size() > 1 && words.get(1).equals("only"),
                                words.stream().skip(2).collect(Collectors.toUnmodifiableSet())));
            }
        }
    }

    private static List<String> readLines() {
        return FileAccess.resource(NodeApi.class, "node-api.txt")
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    /** Returns the restriction that forbids {@code type}; empty if code may use it. */
    static Optional<Restriction> restrictionAgainstUsing(String type) {
        String name = sourceName(type);
        return INSTANCE.isAllowed(name) ? Optional.empty() : Optional.of(Restriction.forbidding(name));
    }

    /** Returns the restriction that forbids extending or implementing {@code supertype}; empty if it is allowed. */
    static Optional<Restriction> restrictionAgainstExtending(String supertype) {
        String name = sourceName(supertype);
        boolean isAllowed = isFramework(name)
                || isException(name)
                || INSTANCE.extendableTypes.contains(name)
                || INSTANCE.extendableTypes.contains(qualifierOf(name) + ".*");
        return isAllowed ? Optional.empty() : Optional.of(Restriction.forbidding(name));
    }

    /**
     * Returns the restriction that forbids a field or method; empty if code may use it.
     *
     * @param type the type on which the member is used
     * @param declaringType {@code type} or the supertype from which it inherits the member
     * @param member name; {@code <init>} for a constructor
     */
    static Optional<Restriction> restrictionAgainstUsing(
            String type, String declaringType, String member, String descriptor) {
        String name = member.equals("<init>") ? "new" : member;
        if (!INSTANCE.isAllowed(sourceName(declaringType), name, name + parameters(descriptor))) {
            return Optional.of(Restriction.forbidding(sourceName(declaringType), name));
        }
        return restrictionAgainstUsing(type).map(restriction -> Restriction.forbidding(sourceName(type), name));
    }

    /** For each type in {@code node-api.txt}, the names on its allow list or deny list. For tests. */
    static Map<String, Set<String>> listedMembersByType() {
        return INSTANCE.types.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().names()));
    }

    private boolean isAllowed(String type) {
        if (isFramework(type)) {
            return true;
        }
        return types.containsKey(type)
                || types.containsKey(qualifierOf(type) + ".*")
                || isException(type)
                || inheritedMembers(type).isPresent();
    }

    private boolean isAllowed(String type, String member, String memberWithParameters) {
        if (type.startsWith(FRAMEWORK)) {
            return isFramework(type)
                    && !member.matches(REFLECTIVE_MEMBERS)
                    && (!type.endsWith("Grpc") || member.matches("get\\w+Method"));
        }
        return Optional.ofNullable(types.get(type))
                .or(() -> inheritedMembers(type))
                .map(members -> members.allows(member, memberWithParameters))
                .orElseGet(() -> isAllowed(type));
    }

    /**
     * The allowed members of a nested type, which inherits the deny list of the innermost enclosing type in
     * {@code node-api.txt}. Empty if there is no such type, or if it has an allow list, which forbids its nested types.
     */
    private Optional<Members> inheritedMembers(String type) {
        return Stream.iterate(qualifierOf(type), name -> !name.isEmpty(), NodeApi::qualifierOf)
                .filter(types::containsKey)
                .findFirst()
                .map(types::get)
                .filter(members -> !members.isAllowList());
    }

    /**
     * Whether {@code type} belongs to this project, but not to its code for real networks and disks. The grader's own
     * classes need not be excluded here, because {@link LayerClassLoader} refuses to load them.
     */
    private static boolean isFramework(String type) {
        return type.startsWith(FRAMEWORK) && HOST_PACKAGES.stream().noneMatch(type::startsWith);
    }

    private static boolean isException(String type) {
        return type.matches("java[.].*(Exception|Error)");
    }

    /** The name as in source code, for example {@code java.util.Map.Entry}. */
    private static String sourceName(String type) {
        return type.replace('/', '.').replace('$', '.');
    }

    /** The name of the enclosing type, or of the package for a top-level type. */
    private static String qualifierOf(String type) {
        return type.substring(0, Math.max(0, type.lastIndexOf('.')));
    }

    private static String parameters(String descriptor) {
        return descriptor.startsWith("(")
                ? Stream.of(Type.getArgumentTypes(descriptor))
                        .map(Type::getClassName)
                        .collect(Collectors.joining(",", "(", ")"))
                : "";
    }
}
