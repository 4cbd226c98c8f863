// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.Descriptors;
import io.multiraft.grader.files.Json;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;

/** Collects the names on which scripts and gRPC clients rely, one line for each. */
final class PublicNames {
    private static final ObjectMapper JSON = Json.builder(new JsonFactory()).build();

    private final SortedSet<String> lines = new TreeSet<>();

    SortedSet<String> lines() {
        return lines;
    }

    void add(String... words) {
        lines.add(String.join(" ", words));
    }

    /** Adds the subcommands of {@code command} with their options, and the values of options that are enums. */
    void addCommands(CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        add("command", name);
        command.getCommandSpec().options().stream()
                .filter(option -> !option.usageHelp() && !(option.versionHelp() && command.getParent() != null))
                .forEach(option -> {
                    Arrays.stream(option.names()).forEach(each -> add("option", name, each));
                    for (Object value : option.type().isEnum() ? option.type().getEnumConstants() : new Object[0]) {
                        add(
                                "option",
                                name,
                                option.longestName(),
                                value.toString().toLowerCase(Locale.ROOT));
                    }
                });
        command.getSubcommands().values().forEach(this::addCommands);
    }

    void addExitCodes(Class<?> constants) throws IllegalAccessException {
        for (Field constant : constants.getFields()) {
            add("exit-code", constant.getName(), constant.get(null).toString());
        }
    }

    /** Adds the path of each key that Jackson writes for {@code type}, and the values of enums. */
    void addJson(String document, Class<?> type) {
        addJson(document, "", JSON.constructType(type), Set.of());
    }

    private void addJson(String document, String path, JavaType type, Set<JavaType> enclosing) {
        if (type.isContainerType()) {
            addJson(document, type.isMapLikeType() ? path + ".*" : path, type.getContentType(), enclosing);
        } else if (type.isEnumType()) {
            for (Object value : type.getRawClass().getEnumConstants()) {
                add(
                        "json",
                        document,
                        path,
                        JSON.convertValue(value, JsonNode.class).asString());
            }
        } else if (isObject(type.getRawClass()) && !enclosing.contains(type)) {
            List<JavaType> deeper = new ArrayList<>(enclosing);
            deeper.add(type);
            for (BeanPropertyDefinition property : propertiesOf(type)) {
                if (property.couldSerialize()) {
                    String key = path + "." + property.getName();
                    add("json", document, key);
                    addJson(document, key, property.getAccessor().getType(), Set.copyOf(deeper));
                }
            }
        }
    }

    private static List<BeanPropertyDefinition> propertiesOf(JavaType type) {
        ClassIntrospector classes = JSON.serializationConfig().classIntrospectorInstance();
        return classes.introspectForSerialization(type, classes.introspectClassAnnotations(type))
                .findProperties();
    }

    private static boolean isObject(Class<?> type) {
        return type.getName().startsWith("io.multiraft.")
                && Arrays.stream(type.getDeclaredMethods())
                        .noneMatch(method -> method.isAnnotationPresent(JsonValue.class));
    }

    /** Adds the methods of {@code service}, and the numbers, types and names of the fields of their messages. */
    void addService(Descriptors.ServiceDescriptor service) {
        for (Descriptors.MethodDescriptor method : service.getMethods()) {
            add(
                    "grpc",
                    method.getFullName(),
                    method.getInputType().getFullName(),
                    method.getOutputType().getFullName());
            addMessage(method.getInputType());
            addMessage(method.getOutputType());
        }
    }

    private void addMessage(Descriptors.Descriptor message) {
        for (Descriptors.FieldDescriptor field : message.getFields()) {
            String type = field.getType().name().toLowerCase(Locale.ROOT) + (field.isRepeated() ? "[]" : "");
            boolean isNew = lines.add("grpc " + field.getFullName() + " " + field.getNumber() + " " + type);
            if (isNew && field.getType() == Descriptors.FieldDescriptor.Type.MESSAGE) {
                addMessage(field.getMessageType());
            } else if (field.getType() == Descriptors.FieldDescriptor.Type.ENUM) {
                field.getEnumType()
                        .getValues()
                        .forEach(value -> add("grpc", value.getFullName(), Integer.toString(value.getNumber())));
            }
        }
    }
}
