// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.common.collect.Streams;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.multiraft.config.ConfigFactory;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.node.NodeContext;
import io.multiraft.raft.RaftEvent;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.service.ServiceFactory;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardEvent;
import io.multiraft.shard.ShardFactory;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import io.multiraft.txn.TxnFactory;
import io.multiraft.warmup.WarmUp;
import io.multiraft.warmup.rpc.WarmUpServiceGrpc;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The types of all objects that the grader and a submission can pass to each other. They are found by reflection,
 * starting from the methods of the factories that a submission implements, so this class need not change when the
 * framework does. The order of types and methods is the same in every process.
 */
final class BoundaryTypes {

    /** The factories that a submission implements. */
    static final List<Class<?>> FACTORIES = List.of(
            RaftFactory.class,
            ServiceFactory.class,
            KvStoreFactory.class,
            KvClientFactory.class,
            ConfigFactory.class,
            ShardFactory.class,
            ShardClientFactory.class,
            WarmUp.class,
            TxnFactory.class);

    private static final List<ServiceDescriptor> SERVICES = List.of(
            RaftServiceGrpc.getServiceDescriptor(),
            KvServiceGrpc.getServiceDescriptor(),
            ConfigServiceGrpc.getServiceDescriptor(),
            ShardKvServiceGrpc.getServiceDescriptor(),
            WarmUpServiceGrpc.getServiceDescriptor());

    /** All remote procedures; a {@link MethodDescriptor} is passed as its position in this list. */
    static final List<MethodDescriptor<?, ?>> PROCEDURES = SERVICES.stream()
            .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream())
            .sorted(Comparator.comparing(MethodDescriptor::getFullMethodName))
            .toList();

    /**
     * All types that can be passed. Records, enums and protobuf messages are passed by value, interfaces by reference.
     * {@link Object} stands for the submission's own types.
     */
    static final List<Class<?>> TYPES = findTypes();

    /**
     * Methods that always return the same object, so that only the first call has to cross the boundary. They would
     * otherwise make up a fifth of all calls. {@link #METHODS} begins with them.
     */
    static final List<Method> CONSTANT_METHODS = List.of(
            getter(NodeContext.class, "self"),
            getter(NodeContext.class, "random"),
            getter(NodeContext.class, "storage"));

    /**
     * The methods that one side can call on the other: {@code toString} and the methods of all interfaces in
     * {@link #TYPES}. Methods whose arguments or result cannot be passed are left out.
     */
    static final List<BoundaryMethod> METHODS =
            findMethods().stream().map(BoundaryMethod::of).toList();

    private static final Map<Method, Integer> METHOD_NUMBERS =
            numbers(METHODS.stream().map(BoundaryMethod::method).toList());
    private static final Map<String, Integer> PROCEDURE_NUMBERS =
            numbers(PROCEDURES.stream().map(MethodDescriptor::getFullMethodName).toList());

    private static final ClassValue<Integer> TYPE_NUMBERS = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            return TYPES.indexOf(type);
        }
    };

    private static final ClassValue<Class<?>> MOST_SPECIFIC_INTERFACE = new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> type) {
            return TYPES.stream()
                    .filter(candidate -> candidate.isInterface() && candidate.isAssignableFrom(type))
                    .reduce((one, other) -> one.isAssignableFrom(other) ? other : one)
                    .orElse(Object.class);
        }
    };

    /**
     * The results of {@link #numberOf(Method)} so far. A proxy class always passes the same {@link Method} objects, and
     * comparing their identity is much faster than {@code equals}. The map is replaced, and never modified.
     */
    private static volatile IdentityHashMap<Method, Integer> numbersByIdentity = new IdentityHashMap<>();

    private BoundaryTypes() {}

    private static <T> Map<T, Integer> numbers(List<T> elements) {
        Map<T, Integer> numbers = new HashMap<>();
        elements.forEach(each -> numbers.put(each, numbers.size()));
        return numbers;
    }

    /** The position of {@code method} in {@link #METHODS}; -1 if it cannot be called from the other side. */
    static int numberOf(Method method) {
        Integer number = numbersByIdentity.get(method);
        if (number == null) {
            number = METHOD_NUMBERS.getOrDefault(method, -1);
            IdentityHashMap<Method, Integer> extended = new IdentityHashMap<>(numbersByIdentity);
            extended.put(method, number);
            numbersByIdentity = extended;
        }
        return number;
    }

    /** The position of {@code type} in {@link #TYPES}; -1 if it is not there. */
    static int numberOf(Class<?> type) {
        return TYPE_NUMBERS.get(type);
    }

    /** The position of {@code procedure} in {@link #PROCEDURES}. */
    static int numberOf(MethodDescriptor<?, ?> procedure) {
        return PROCEDURE_NUMBERS.get(procedure.getFullMethodName());
    }

    /**
     * The interface through which the other side sees {@code object}; {@link Object} if none of {@link #TYPES} fits.
     */
    static Class<?> interfaceOf(Object object, Class<?> declared) {
        return declared.isInterface() && numberOf(declared) >= 0
                ? declared
                : MOST_SPECIFIC_INTERFACE.get(object.getClass());
    }

    private static List<Method> findMethods() {
        Stream<Method> all = TYPES.stream()
                .filter(Class::isInterface)
                .flatMap(type -> Stream.of(type.getMethods()).sorted(Comparator.comparing(Method::toGenericString)))
                .filter(method -> !Modifier.isStatic(method.getModifiers())
                        && !method.isBridge()
                        && method.getReturnType() != float.class
                        && !method.getReturnType().getPackageName().equals("java.util.stream")
                        && Stream.of(method.getParameterTypes()).noneMatch(Class::isArray));
        // trace events are described by their toString method
        return Streams.concat(CONSTANT_METHODS.stream(), all, Stream.of(getter(Object.class, "toString")))
                .distinct()
                .toList();
    }

    private static Method getter(Class<?> type, String name) {
        try {
            return type.getMethod(name);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<Class<?>> findTypes() {
        Map<String, Class<?>> found = new TreeMap<>(Map.of(Object.class.getName(), Object.class));
        FACTORIES.forEach(factory -> visit(factory, found));
        visit(RaftEvent.class, found);
        visit(ShardEvent.class, found);
        for (MethodDescriptor<?, ?> procedure : PROCEDURES) {
            visit(messageType(procedure.getRequestMarshaller()), found);
            visit(messageType(procedure.getResponseMarshaller()), found);
        }
        return List.copyOf(found.values());
    }

    private static Class<?> messageType(MethodDescriptor.Marshaller<?> marshaller) {
        return ((MethodDescriptor.PrototypeMarshaller<?>) marshaller)
                .getMessagePrototype()
                .getClass();
    }

    private static void visit(Type type, Map<String, Class<?>> found) {
        if (type instanceof ParameterizedType parameterized) {
            visit(parameterized.getRawType(), found);
            Stream.of(parameterized.getActualTypeArguments()).forEach(argument -> visit(argument, found));
        } else if (type instanceof WildcardType wildcard) {
            Stream.of(wildcard.getUpperBounds()).forEach(bound -> visit(bound, found));
        } else if (type instanceof Class<?> raw && canBePassed(raw) && found.put(raw.getName(), raw) == null) {
            visitMembers(raw, found);
        }
    }

    private static void visitMembers(Class<?> type, Map<String, Class<?>> found) {
        if (type.isRecord()) {
            Stream.of(type.getRecordComponents()).forEach(component -> visit(component.getGenericType(), found));
        } else if (type.isInterface() && !isLibraryInterface(type)) {
            for (Method method : type.getMethods()) {
                visit(method.getGenericReturnType(), found);
                Stream.of(method.getGenericParameterTypes()).forEach(parameter -> visit(parameter, found));
            }
        }
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(permitted -> visit(permitted, found));
        }
    }

    private static boolean canBePassed(Class<?> type) {
        return isLibraryInterface(type)
                || (type.getName().startsWith("io.multiraft.")
                        && (type.isInterface()
                                || type.isRecord()
                                || type.isEnum()
                                || MessageLite.class.isAssignableFrom(type)));
    }

    private static boolean isLibraryInterface(Class<?> type) {
        return type == Runnable.class
                || type == java.util.random.RandomGenerator.class
                || (type.isInterface() && type.getPackageName().equals("java.util.function"));
    }
}
