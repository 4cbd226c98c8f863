// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.Internal;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.CallOptions;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A type of the framework whose objects are copied when they are passed: a record, an enum or a protobuf message. */
abstract sealed class ValueType {

    /** All such types, in the order of {@link BoundaryTypes#TYPES}. */
    static final List<ValueType> ALL;

    private static final IdentityHashMap<Class<?>, ValueType> BY_CLASS = new IdentityHashMap<>();

    static {
        List<Class<?>> types = BoundaryTypes.TYPES.stream()
                .filter(type -> !type.isInterface() && type != Object.class)
                .toList();
        ALL = IntStream.range(0, types.size())
                .mapToObj(number -> create(number, types.get(number)))
                .toList();
        ALL.forEach(type -> BY_CLASS.put(type.type, type));
    }

    private final int number;
    final Class<?> type;

    private ValueType(int number, Class<?> type) {
        this.number = number;
        this.type = type;
    }

    private static ValueType create(int number, Class<?> type) {
        if (type == Address.class) {
            return new OfAddress(number);
        } else if (type == CallOptions.class) {
            return new OfCallOptions(number);
        }
        return type.isRecord()
                ? new OfRecord(number, type)
                : type.isEnum() ? new OfEnum(number, type) : new OfMessage(number, type);
    }

    /** The type of {@code value}; null if it is not a record, enum or message of the framework. */
    static ValueType of(Object value) {
        return BY_CLASS.get(value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
    }

    int number() {
        return number;
    }

    abstract void write(MessageWriter out, Endpoint side, Object value);

    abstract Object read(MessageReader in, Endpoint side, int depth);

    /** What the other side gets if both are in the same process; see {@link Values#passDirectly}. */
    Object passDirectly(Object value, Endpoint from, Endpoint to, boolean isWritten) {
        return value;
    }

    private static final class OfEnum extends ValueType {
        private final List<Object> constants;

        OfEnum(int number, Class<?> type) {
            super(number, type);
            constants = List.of(type.getEnumConstants());
        }

        @Override
        void write(MessageWriter out, Endpoint side, Object value) {
            out.writeNumber(constants.indexOf(value));
        }

        @Override
        Object read(MessageReader in, Endpoint side, int depth) {
            return constants.get(in.readNumber(constants.size() - 1));
        }
    }

    private static final class OfMessage extends ValueType {
        private final MessageLite prototype;

        OfMessage(int number, Class<?> type) {
            super(number, type);
            this.prototype = Internal.getDefaultInstance(type.asSubclass(MessageLite.class));
        }

        @Override
        void write(MessageWriter out, Endpoint side, Object value) {
            out.writeMessage((MessageLite) value);
        }

        @Override
        Object read(MessageReader in, Endpoint side, int depth) {
            return in.readMessage(prototype);
        }
    }

    /** Every remote call has an address and options, so these two records do without reflection. */
    private static final class OfAddress extends ValueType {
        OfAddress(int number) {
            super(number, Address.class);
        }

        @Override
        void write(MessageWriter out, Endpoint side, Object value) {
            out.writeText(((Address) value).text());
        }

        @Override
        Object read(MessageReader in, Endpoint side, int depth) {
            return new Address(in.readText());
        }
    }

    private static final class OfCallOptions extends ValueType {
        OfCallOptions(int number) {
            super(number, CallOptions.class);
        }

        @Override
        void write(MessageWriter out, Endpoint side, Object value) {
            CallOptions options = (CallOptions) value;
            Duration deadline = options.deadline();
            out.writeSigned(deadline.getSeconds());
            out.writeSigned(deadline.getNano());
            out.writeNumber(options.beforeFsync() ? 1 : 0);
        }

        @Override
        Object read(MessageReader in, Endpoint side, int depth) {
            return new CallOptions(Duration.ofSeconds(in.readSigned(), in.readSigned()), in.readNumber(1) == 1);
        }
    }

    private static final class OfRecord extends ValueType {
        private final Constructor<?> constructor;
        private final Method[] accessors;
        private final DeclaredType[] types;

        /** Whether a component may be passed by reference. */
        private final boolean hasReferences;

        OfRecord(int number, Class<?> type) {
            super(number, type);
            RecordComponent[] components = type.getRecordComponents();
            accessors = Stream.of(components).map(RecordComponent::getAccessor).toArray(Method[]::new);
            Class<?>[] classes =
                    Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            types = Stream.of(components)
                    .map(component -> new DeclaredType(component.getGenericType()))
                    .toArray(DeclaredType[]::new);
            hasReferences = Stream.of(classes)
                    .anyMatch(component -> BoundaryTypes.TYPES.contains(component)
                            && component.isInterface()
                            && !component.isSealed());
            try {
                constructor = type.getDeclaredConstructor(classes);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
            constructor.setAccessible(true); // saves an access check in each call
            AccessibleObject.setAccessible(accessors, true);
        }

        private Object component(Object value, int index) {
            try {
                return accessors[index].invoke(value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        private Object create(Object[] components) {
            try {
                return constructor.newInstance(components);
            } catch (ReflectiveOperationException | IllegalArgumentException e) {
                throw new InvalidRecordException(Text.of("run.invalid-components", type.getSimpleName()));
            }
        }

        @Override
        void write(MessageWriter out, Endpoint side, Object value) {
            for (int i = 0; i < types.length; i++) {
                Values.write(out, side, component(value, i), types[i].raw());
            }
        }

        @Override
        Object read(MessageReader in, Endpoint side, int depth) {
            Object[] components = new Object[types.length];
            for (int i = 0; i < types.length; i++) {
                components[i] = Values.read(in, side, depth);
                if (!types[i].allows(components[i])) {
                    throw new InvalidRecordException(Text.of("run.component-type", type.getSimpleName()));
                }
            }
            return create(components);
        }

        @Override
        Object passDirectly(Object value, Endpoint from, Endpoint to, boolean isWritten) {
            if (!hasReferences) {
                return value;
            }
            Object[] components = new Object[types.length];
            for (int i = 0; i < types.length; i++) {
                components[i] = Values.passDirectly(component(value, i), types[i].raw(), from, to, isWritten);
            }
            return create(components);
        }
    }
}
