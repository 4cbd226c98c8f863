// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.text.Text;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Why code under test must not use a part of the Java API, and what to use instead. If {@link NodeApi} does not allow a
 * use, the first constant whose pattern matches this use provides the explanation.
 */
enum Restriction {
    CLOCK(
            Text.of("load.clock"),
            "java.time.*.now|java.lang.System.(currentTimeMillis|nanoTime)|java.time.(Clock|InstantSource)[.].*"
                    + "|java.util.(Date|Calendar|GregorianCalendar)[.].*|java.text.(Simple)?DateFormat[.].*"),
    RANDOMNESS(
            Text.of("load.randomness"),
            "java.lang.Math.random|java.lang.StrictMath.random|java.util.UUID.randomUUID|java.util.Collections.shuffle"
                    + "|java.util.(Splittable)?Random.new|java.util.random.RandomGenerator.(\\w+[.])?(of|getDefault)"
                    + "|java.math.BigInteger.probablePrime|java.util.random.RandomGeneratorFactory[.].*"
                    + "|java.util.concurrent.ThreadLocalRandom[.].*|java.security.SecureRandom[.](?!getProvider).*"),
    IDENTITY(
            Text.of("load.identity-hash"),
            "java.lang.System.identityHashCode|java.lang.(Object|Enum|Class).hashCode|java.util.Objects.toIdentityString"),
    STATIC_STATE(Text.of("load.static-state"), "java.lang.String.intern"),
    ENVIRONMENT(
            Text.of("load.environment"),
            "java.lang.System.(getenv|getProperty)|java.lang.(Boolean|Integer|Long).get(Boolean|Integer|Long)"
                    + "|java.lang.Runtime.(availableProcessors|freeMemory|maxMemory|totalMemory)"
                    + "|java.nio.ByteOrder.nativeOrder|java.nio.charset.Charset.(availableCharsets|defaultCharset)"
                    + "|java.time.ZoneId.systemDefault|java.util.(Locale|TimeZone).getDefault"
                    + "|java.util.Locale.availableLocales"),
    CALL_STACK(
            Text.of("load.call-stack"),
            "java.lang.(Throwable|Thread).(.*StackTraces?|dumpStack)|java.lang.Throwable.printStackTrace"
                    + "|java.lang.Stack(Walker|TraceElement)[.].*"),
    BLOCKING(
            Text.of("load.blocking"),
            "java.lang.Object.(wait|notify|notifyAll)|java.lang.Thread.(join|sleep)"
                    + "|java.util.concurrent.TimeUnit.(sleep|timed.*)|java.util.concurrent.locks.LockSupport[.].*"
                    + "|java.util.concurrent.*[.](await.*|take.*|put.*|acquire.*|exchange|invoke.*|join|get|offer.*"
                    + "|poll.*|tryLock|lockInterruptibly)"),
    THREADS(
            Text.of("load.threads"),
            "java.lang.(Inheritable)?Thread(Group|Local)?[.].*|java.util.Timer(Task)?[.].*|java.util.concurrent[.](?!atomic).*"
                    + "|java.(util|math).*[.]parallel.*|java.util.stream.Gatherers.mapConcurrent"),
    GARBAGE_COLLECTOR(
            Text.of("load.garbage-collector"),
            "java.lang.ref[.].*|java.util.WeakHashMap[.].*|java.lang.Object.finalize|java.lang.*[.](gc|runFinalization)"),
    FILES(
            Text.of("load.files"),
            "java.io.(File.*|RandomAccessFile|Print(Stream|Writer))[.].*|java.nio.(file|channels)[.].*"
                    + "|java.lang.Class(Loader)?.getResource.*|java.util.(ResourceBundle|zip.Zip.*|jar.*)[.].*"),
    NETWORK(Text.of("load.network"), "javax?.net[.].*|java.rmi[.].*|io.grpc.*|io.multiraft.*Grpc[.].*"),
    SERIALIZATION(Text.of("load.serialization"), "java.io.(Object|Externalizable|Serialized).*"),
    REFLECTION(
            Text.of("load.reflection"),
            "java.lang.(Class|ClassLoader|ClassValue|Module|ModuleLayer)[.].*|java.lang.(reflect|invoke|constant)[.].*"
                    + "|java.util.ServiceLoader[.].*|java.util.concurrent.atomic.*FieldUpdater[.].*"
                    + "|(com.google.protobuf|io.multiraft)[.].*([dD]escriptor|[aA]ccessor|[fF]ield|internal).*"),
    PROCESS(
            Text.of("load.process"),
            "java.lang.(System|Runtime|Process|ProcessBuilder|ProcessHandle|SecurityManager)[.].*"
                    + "|java.lang.management[.].*|java.util.(Locale|TimeZone).setDefault"),
    OTHER(Text.of("load.other-api"), ".*");

    @SuppressWarnings("ImmutableEnumChecker") // a text is immutable
    private final Text advice;

    private final Pattern uses;

    /**
     * Creates a restriction.
     *
     * @param uses pattern of the uses that it explains, in the form TYPE.MEMBER
     */
    Restriction(Text advice, String uses) {
        this.advice = advice;
        this.uses = Pattern.compile(uses);
    }

    /** The best explanation of why {@code type} as a whole is not allowed. */
    static Restriction forbidding(String type) {
        return forbidding(type, "anyMember");
    }

    /** The best explanation of why {@code member} of {@code type} is not allowed. */
    static Restriction forbidding(String type, String member) {
        String use = type + "." + member;
        return Stream.of(values())
                .filter(each -> each.uses.matcher(use).matches())
                .findFirst()
                .orElseThrow();
    }

    /** Whether code with such a use is not run, because it could affect the machine, other tests or the grading. */
    boolean isForbidden() {
        return switch (this) {
            case CLOCK, RANDOMNESS, IDENTITY, STATIC_STATE, ENVIRONMENT -> false; // a run is only not repeatable
            default -> true;
        };
    }

    /** The reason of the restriction and what to use instead. */
    Text advice() {
        return advice;
    }
}
