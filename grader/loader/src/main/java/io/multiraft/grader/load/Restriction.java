// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Why code under test must not use a part of the Java API, and what to use instead. If {@link NodeApi} does not allow a
 * use, the first constant whose pattern matches this use provides the explanation.
 */
enum Restriction {
    CLOCK(
            Effect.NOT_REPEATABLE,
            "use context.nowMicros() instead",
            "java.time.*.now|java.lang.System.(currentTimeMillis|nanoTime)|java.time.(Clock|InstantSource)[.].*"
                    + "|java.util.(Date|Calendar|GregorianCalendar)[.].*|java.text.(Simple)?DateFormat[.].*"),
    RANDOMNESS(
            Effect.NOT_REPEATABLE,
            "use context.random() instead",
            "java.lang.Math.random|java.lang.StrictMath.random|java.util.UUID.randomUUID|java.util.Collections.shuffle"
                    + "|java.util.(Splittable)?Random.new|java.util.random.RandomGenerator.(\\w+[.])?(of|getDefault)"
                    + "|java.math.BigInteger.probablePrime|java.util.random.RandomGeneratorFactory[.].*"
                    + "|java.util.concurrent.ThreadLocalRandom[.].*|java.security.SecureRandom[.](?!getProvider).*"),
    IDENTITY(
            Effect.NOT_REPEATABLE,
            "identity hash codes differ from run to run; define equals and hashCode instead",
            "java.lang.System.identityHashCode|java.lang.(Object|Enum|Class).hashCode"),
    STATIC_STATE(
            Effect.NOT_REPEATABLE,
            "static state survives a crash and is shared by all nodes; use an instance field instead",
            "java.lang.String.intern"),
    ENVIRONMENT(
            Effect.NOT_REPEATABLE,
            "the result depends on the machine; use only the node's configuration and its context",
            "java.lang.System.(getenv|getProperty)|java.lang.(Boolean|Integer|Long).get(Boolean|Integer|Long)"
                    + "|java.lang.Runtime.(availableProcessors|freeMemory|maxMemory|totalMemory)"
                    + "|java.nio.ByteOrder.nativeOrder|java.nio.charset.Charset.(availableCharsets|defaultCharset)"
                    + "|java.time.ZoneId.systemDefault|java.util.(Locale|TimeZone).getDefault"),
    CALL_STACK(
            Effect.FORBIDDEN,
            "a node must not examine who calls it; the message and the type of an exception are available",
            "java.lang.(Throwable|Thread).(.*StackTraces?|dumpStack)|java.lang.Throwable.printStackTrace"
                    + "|java.lang.Stack(Walker|TraceElement)[.].*"),
    BLOCKING(
            Effect.FORBIDDEN,
            "event handlers must not block; use context.setTimer or a reply callback instead",
            "java.lang.Object.(wait|notify|notifyAll)|java.lang.Thread.(join|sleep)"
                    + "|java.util.concurrent.TimeUnit.(sleep|timed.*)|java.util.concurrent.locks.LockSupport[.].*"
                    + "|java.util.concurrent.*[.](await.*|take.*|put.*|acquire.*|exchange|invoke.*|join|get|offer.*"
                    + "|poll.*|tryLock|lockInterruptibly)"),
    THREADS(
            Effect.FORBIDDEN,
            "a node runs in a single event loop; use context.setTimer and reply callbacks instead of threads",
            "java.lang.(Inheritable)?Thread(Group|Local)?[.].*|java.util.Timer(Task)?[.].*|java.util.concurrent[.](?!atomic).*"
                    + "|java.util.*[.]parallel.*"),
    GARBAGE_COLLECTOR(
            Effect.FORBIDDEN,
            "the garbage collector runs at unpredictable times; use an event handler instead",
            "java.lang.ref[.].*|java.util.WeakHashMap[.].*|java.lang.Object.finalize|java.lang.*[.](gc|runFinalization)"),
    FILES(
            Effect.FORBIDDEN,
            "a node cannot access files; use context.storage() instead",
            "java.io.(File.*|RandomAccessFile|Print(Stream|Writer))[.].*|java.nio.(file|channels)[.].*"
                    + "|java.lang.Class(Loader)?.getResource.*|java.util.(ResourceBundle|zip.Zip.*|jar.*)[.].*"),
    NETWORK(
            Effect.FORBIDDEN,
            "a node cannot open connections; use context.call and services.handle instead",
            "javax?.net[.].*|java.rmi[.].*|io.grpc.*|io.multiraft.*Grpc[.].*"),
    SERIALIZATION(
            Effect.FORBIDDEN,
            "Java's serialization can create arbitrary objects; use protobuf messages or DataOutputStream instead",
            "java.io.(Object|Externalizable|Serialized).*"),
    REFLECTION(
            Effect.FORBIDDEN,
            "a node must not use reflection; call methods and constructors directly",
            "java.lang.(Class|ClassLoader|ClassValue|Module|ModuleLayer)[.].*|java.lang.(reflect|invoke|constant)[.].*"
                    + "|java.util.ServiceLoader[.].*|java.util.concurrent.atomic.*FieldUpdater[.].*"
                    + "|(com.google.protobuf|io.multiraft)[.].*([dD]escriptor|[aA]ccessor|[fF]ield|internal).*"),
    PROCESS(
            Effect.FORBIDDEN,
            "a node must not control or change the process that it runs in",
            "java.lang.(System|Runtime|Process|ProcessBuilder|ProcessHandle|SecurityManager)[.].*"
                    + "|java.lang.management[.].*|java.util.(Locale|TimeZone).setDefault"),
    OTHER(Effect.FORBIDDEN, "a node must not use this; use its context instead, and context.trace to print", ".*");

    private enum Effect {
        NOT_REPEATABLE,
        FORBIDDEN
    }

    private final Effect effect;
    private final String advice;
    private final Pattern uses;

    /**
     * Creates a restriction.
     *
     * @param uses pattern of the uses that it explains, in the form TYPE.MEMBER
     */
    Restriction(Effect effect, String advice, String uses) {
        this.effect = effect;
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
        return effect == Effect.FORBIDDEN;
    }

    /** The reason of the restriction and what to use instead. */
    String advice() {
        return advice;
    }
}
