// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BytecodeScannerTest {
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** Shared, because opening the jars of the class path takes longer than compiling one class. */
    @AutoClose
    private static final StandardJavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    @TempDir
    private Path folder;

    /** Compiles and scans a class {@code A} whose body is {@code members}, starting at line 3. */
    private BytecodeScanner.Findings scan(String members) throws IOException {
        Path source = folder.resolve("A.java");
        Files.writeString(source, "import java.util.*;\nclass A {\n" + members + "\n}\n");
        Path classes = Files.createDirectories(folder.resolve("classes"));
        List<String> options = List.of("-g", "-nowarn", "-proc:none", "-d", classes.toString());
        boolean compiled = COMPILER.getTask(null, FILES, null, options, null, FILES.getJavaFileObjects(source))
                .call();
        assertThat(compiled).isTrue();
        return BytecodeScanner.scan(classes, "");
    }

    @Test
    void constructorsMayFillTheirOwnObjectsAndRegisterConstants() throws IOException {
        BytecodeScanner.Findings findings = scan("""
                static final List<String> NAMES = new ArrayList<>();
                static final class Name { Name(String name) { NAMES.add(name); } }
                static final Name FIRST = new Name("first");
                static final class Row { final List<Long> cells = new ArrayList<>(); Row() { cells.add(0L); } }
                static final Row EMPTY = new Row();
                Row newRow() { return new Row(); }
                """);
        assertThat(findings.nondeterministicUses()).isEmpty();
    }

    @Test
    void theAdditionsOfJava18To25AreAccepted() throws IOException {
        BytecodeScanner.Findings findings = scan("""
                static final SequencedCollection<String> NAMES = List.of("a", "b");
                static final SequencedCollection<String> BACKWARDS = List.of("a", "b").reversed();
                static final SequencedMap<String, Long> TERMS = Collections.unmodifiableSequencedMap(new TreeMap<>());
                static final java.util.stream.Gatherer<Long, ?, List<Long>> PAIRS = java.util.stream.Gatherers.windowFixed(2);
                static final java.text.ListFormat WORDS = java.text.ListFormat.getInstance();
                Object all() { return List.of(NAMES, BACKWARDS, TERMS.firstEntry()); }
                Object mixed() { return java.util.stream.Stream.of(1, "x", true); }
                Object result(java.util.concurrent.CompletableFuture<String> done) {
                    return switch (done.state()) {
                        case SUCCESS -> done.resultNow();
                        case FAILED -> done.exceptionNow();
                        case RUNNING, CANCELLED -> "";
                    };
                }
                """);
        assertThat(findings.forbiddenUses()).isEmpty();
        assertThat(findings.nondeterministicUses()).isEmpty();
    }

    @Test
    void theNumberAndLengthOfFindingsAreLimited() throws IOException {
        String name = "x".repeat(1_000);
        BytecodeScanner.Findings findings =
                scan("static int " + name + "; void a() {" + (name + " = 1;\n").repeat(200) + "}");
        assertThat(findings.nondeterministicUses())
                .hasSize(100)
                .noneMatch(finding -> finding.toString().contains(name));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    long a() { return System.nanoTime(); }                 | A.java:3 uses System.nanoTime: use context.nowMicros()
                    Object a() { return java.time.Instant.now(); }         | A.java:3 uses Instant.now: use context.nowMicros()
                    Object a() { return new Date(); }                      | A.java:3 uses new Date: use context.nowMicros()
                    Random a = new Random();                               | A.java:3 uses new Random: use context.random()
                    double a() { return Math.random(); }                   | A.java:3 uses Math.random: use context.random()
                    void a(List<String> l) { Collections.shuffle(l); }     | A.java:3 uses Collections.shuffle: use context.random()
                    Object a() { return UUID.randomUUID(); }               | A.java:3 uses UUID.randomUUID: use context.random()
                    Object a() { return java.util.random.RandomGenerator.getDefault(); } | A.java:3 uses RandomGenerator.getDefault: use
                    Object a() { return java.util.random.RandomGenerator.StreamableGenerator.of("L64X128MixRandom"); } | A.java:3 uses RandomGenerator.StreamableGenerator.of: use context.random()
                    Object a() { return java.util.concurrent.ThreadLocalRandom.current(); } | A.java:3 uses ThreadLocalRandom.current: use
                    java.util.function.LongSupplier a = System::nanoTime;  | A.java:3 uses System.nanoTime: use context.nowMicros()
                    static int count; void a() { count++; }                | A.java:3 changes the static field count: static state
                    static final Map<String, String> M = new HashMap<>(); void a() { M.put("a", "b"); } | A.java:3 can change the content of the static field M, or uses it
                    static final int[] DISK = new int[9]; void a() { DISK[1]++; } | A.java:3 can change the content of the static field DISK, or uses it
                    static final Map<String, List<String>> M = new HashMap<>(); void a() { M.get("a").add("b"); } | A.java:3 can change the content of
                    static final Map<String, String> M = new HashMap<>(); Object a() { return M; } | A.java:3 can change the content of the static field M
                    static final Map<String, String> M = new HashMap<>(); Object a() { return (Runnable) M::clear; } | A.java:3 can change the content of
                    static final StringBuilder B = new StringBuilder();    | A.java:3 sets the static field B, and the grader cannot tell whether its content can change (A.B holds a value of the type StringBuilder): static
                    enum E { X; final Object held = ""; }                  | A.java:3 sets the static field X, and the grader cannot tell whether its content can change (A.E.held holds a value of the type Object)
                    static class M extends HashMap<A, A> {} static final M D = new M(); | A.java:3 sets the static field D, and the grader cannot tell whether its content can change (A.M extends HashMap)
                    int disk; static final A DISK = new A();               | A.java:3 assigns a mutable object to the static field DISK (A.disk is not final): static
                    enum Disk { ONE; int content; }                        | A.java:3 assigns a mutable object to the static field ONE (A.Disk.content is not final): static
                    record Disk(int[] content) {} static final Disk D = new Disk(new int[9]); void a() { D.content[1]++; } | A.java:3 can change the content
                    static final Runnable R = remove(new ArrayList<>()); static Runnable remove(List<String> l) { return () -> l.remove(0); } | A.java:3 creates a function for a static field, and the grader cannot tell whether its content can change (it captures a value of the type java.util.List)
                    static final Iterator<A> I = new Iterator<>() { int i; public boolean hasNext() { return i++ < 5; } public A next() { return null; } }; | A.java:3 assigns
                    static final Comparator<A> C = new Comparator<>() { int i; public int compare(A a, A b) { return i++; } }; | A.java:3 assigns
                    boolean a(String s) { return s.intern() == s; }        | A.java:3 uses String.intern: static state
                    int a() { return super.hashCode(); }                   | A.java:3 uses Object.hashCode: identity hash codes
                    enum E { X } int a() { return E.X.hashCode(); }        | A.java:3 uses Enum.hashCode: identity hash codes
                    int a(int i) { try { return a(i + 1); } catch (StackOverflowError e) { return i; } } | A.java:3 catches StackOverflowError: the result depends
                    Object a() { return java.time.Clock.systemUTC(); }     | A.java:3 uses Clock.systemUTC: use context.nowMicros()
                    Object a() { return new java.text.SimpleDateFormat().get2DigitYearStart(); } | A.java:3 uses new SimpleDateFormat: use context.nowMicros()
                    int a(Object o) { return System.identityHashCode(o); } | A.java:3 uses System.identityHashCode: identity hash codes differ
                    Object a() { return Objects.toIdentityString(this); }  | A.java:3 uses Objects.toIdentityString: identity hash codes differ
                    static final List<A> L = new ArrayList<>(); void a() { L.reversed().removeLast(); } | A.java:3 can change the content of
                    Object a() { return System.getenv(); }                 | A.java:3 uses System.getenv: the result depends on the machine
                    """)
    void nondeterministicCodeIsReportedWithItsLine(String member, String finding) throws IOException {
        BytecodeScanner.Findings findings = scan(member);
        assertThat(findings.nondeterministicUses()).isNotEmpty();
        assertThat(findings.nondeterministicUses().get(0).toString()).startsWith(finding);
        assertThat(findings.forbiddenUses()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    void a() { new Thread(() -> {}).start(); }             | A.java:3 uses new Thread: a node runs in a single event loop
                    class B extends Thread {}                              | A.java:3 uses new Thread: a node runs in a single event loop
                    Object a() { return List.of().parallelStream(); }      | A.java:3 uses List.parallelStream: a node runs in a single event loop
                    void a() throws Exception { Thread.sleep(5); }         | A.java:3 uses Thread.sleep: event handlers must not block
                    void a() throws Exception { wait(); }                  | A.java:3 uses Object.wait: event handlers must not block
                    void a() throws Exception { new Object().wait(); }     | A.java:3 uses Object.wait: event handlers must not block
                    Object a(java.util.concurrent.LinkedBlockingQueue<A> q) throws Exception { return q.take(); } | A.java:3 uses LinkedBlockingQueue.take: event handlers
                    Object a(ArrayList<A> l) { return l.parallelStream(); } | A.java:3 uses ArrayList.parallelStream: a node runs in a single event loop
                    abstract class B extends ArrayList<A> { Object a() { return parallelStream(); } } | A.java:3 uses Collection.parallelStream: a node runs
                    void a(java.util.concurrent.ConcurrentHashMap<A, A> m) { m.forEach(1, (k, v) -> {}); } | A.java:3 uses ConcurrentHashMap.forEach: a node runs
                    Object a() { return new Exception().getStackTrace(); } | A.java:3 uses Exception.getStackTrace: a node must not examine who calls it
                    class B extends Exception { Object a() { return getStackTrace(); } } | A.java:3 uses Throwable.getStackTrace: a node must not examine
                    void a(Exception e) { e.printStackTrace(new java.io.PrintStream(System.out)); } | A.java:3 uses Exception.printStackTrace: a node must
                    class B extends java.io.OutputStream { public void write(int b) {} } | A.java declares a subtype of OutputStream: a node must not
                    Object a() throws Exception { return new java.io.ObjectInputStream(null); } | A.java:3 uses new ObjectInputStream: Java's serialization
                    Object a() { return java.util.concurrent.atomic.AtomicLongFieldUpdater.newUpdater(A.class, "a"); } | A.java:3 uses AtomicLongFieldUpdater.newUpdater: a node must not use reflection
                    Object a() throws Exception { return java.security.MessageDigest.getInstance("MD5").getProvider(); } | A.java:3 uses MessageDigest.getProvider: a node must not use this
                    Object a() { return java.util.logging.Logger.getLogger("a"); } | A.java:3 uses Logger.getLogger: a node must not use this
                    Object a() { return System.getProperties(); }          | A.java:3 uses System.getProperties: a node must not control
                    void a() { Thread.getAllStackTraces(); }               | A.java:3 uses Thread.getAllStackTraces: a node must not examine
                    Object a() throws Exception { return Class.forName("A"); } | A.java:3 uses Class.forName: a node must not use reflection
                    Object a() { return A.class.getDeclaredFields(); }     | A.java:3 uses Class.getDeclaredFields: a node must not use reflection
                    Object a() { return getClass().getClassLoader(); }     | A.java:3 uses Class.getClassLoader: a node must not use reflection
                    Object a() { return StackWalker.getInstance(); }       | A.java:3 uses StackWalker.getInstance: a node must not examine
                    Object a() { return sun.misc.Unsafe.class; }           | A.java:3 uses Unsafe: a node must not use this
                    class B extends ClassLoader {}                         | A.java:3 uses new ClassLoader: a node must not use reflection
                    Object a() { return java.nio.file.Path.of("a"); }      | A.java:3 uses Path.of: a node cannot access files
                    Object a() { return new java.io.File("a").delete(); }  | A.java:3 uses new File: a node cannot access files
                    Object a() throws Exception { return new java.io.PrintWriter("a"); } | A.java:3 uses new PrintWriter: a node cannot access files
                    Object a() { return new java.net.Socket(); }           | A.java:3 uses new Socket: a node cannot open connections
                    void a() { System.setOut(null); }                      | A.java:3 uses System.setOut: a node must not control
                    Object a() { return System.in; }                       | A.java:3 uses System.in: a node must not control
                    void a() { Locale.setDefault(Locale.ROOT); }           | A.java:3 uses Locale.setDefault: a node must not control
                    void a() { Runtime.getRuntime().addShutdownHook(null); } | A.java:3 uses Runtime.addShutdownHook: a node must not control
                    native void a();                                       | A.java declares the native method a: a node must not
                    protected void finalize() {}                           | A.java declares the method finalize: the garbage collector
                    Object a() { return new java.lang.ref.WeakReference<>(this); } | A.java:3 uses new WeakReference: the garbage collector runs
                    Object a(java.math.BigInteger n) { return n.parallelMultiply(n); } | A.java:3 uses BigInteger.parallelMultiply
                    Object a() { return java.util.stream.Gatherers.mapConcurrent(2, x -> x); } | A.java:3 uses Gatherers.mapConcurrent
                    Object a() { return IO.readln(); }                     | A.java:3 uses IO.readln
                    # Of the libraries and the framework, only the listed members are allowed.
                    Object a() { return io.multiraft.raft.rpc.RequestVoteReply.getDescriptor(); } | A.java:3 uses RequestVoteReply.getDescriptor: a node must not use reflection
                    Object a(com.google.protobuf.Message m) { return m.getAllFields(); } | A.java:3 uses Message.getAllFields: a node must not use reflection
                    Object a(io.multiraft.raft.rpc.RequestVoteReply m) { return m.getAllFields(); } | A.java:3 uses RequestVoteReply.getAllFields: a node must not use
                    Object a() { return new com.google.protobuf.GeneratedMessage.FieldAccessorTable(null, null); } | A.java:3 uses new GeneratedMessage.FieldAccessorTable: a node must not use reflection
                    Object a(byte[] b) { return com.google.protobuf.UnsafeByteOperations.unsafeWrap(b); } | A.java:3 uses UnsafeByteOperations.unsafeWrap: a node must not
                    Object a() { return io.grpc.MethodDescriptor.newBuilder(); } | A.java:3 uses MethodDescriptor.newBuilder: a node cannot open connections
                    Object a() { return io.multiraft.host.HostLimits.DEFAULT; } | A.java:3 uses HostLimits.DEFAULT: a node must not use this
                    """)
    void forbiddenCodeIsReported(String member, String finding) throws IOException {
        BytecodeScanner.Findings findings = scan(member);
        assertThat(findings.forbiddenUses()).isNotEmpty();
        assertThat(findings.forbiddenUses().get(0).toString()).startsWith(finding);
    }

    @Test
    void callsThatExitTheProcessAreListedButAllowed() throws IOException {
        BytecodeScanner.Findings findings = scan("void a() { System.exit(1); Runtime.getRuntime().halt(1); }");
        assertThat(findings.exitCalls())
                .map(Object::toString)
                .containsExactly("A.java:3 uses System.exit", "A.java:3 uses Runtime.halt");
        assertThat(findings.forbiddenUses()).isEmpty();
        assertThat(findings.nondeterministicUses()).isEmpty();
    }

    @Test
    void codeThatIsNestedTooDeeplyForTheScannerIsRefused() throws IOException {
        String calls = IntStream.range(0, 10_000)
                .mapToObj(i -> "static Runnable m" + i + "() { return m" + (i + 1) % 10_000 + "(); }")
                .collect(Collectors.joining());
        assertThat(scan("static final Runnable R = m0();" + calls).forbiddenUses())
                .singleElement()
                .asString()
                .contains("nested too deeply");
    }

    @Test
    void theFeaturesOfJava25AreAccepted() throws IOException {
        BytecodeScanner.Findings findings = scan("""
                sealed interface Role permits Leader, Follower, Observer {}
                record Leader(long term) implements Role {}
                record Follower(String leader) implements Role {}
                enum Observer implements Role { SILENT, LOUD }
                static final Role INITIAL = new Follower("n1");
                static final List<String> NAMES = new ArrayList<>(List.of("a", "b"));
                static final java.util.function.Supplier<String> FIRST = describe(INITIAL)::strip;
                static String describe(Role role) {
                    return switch (role) {
                        case Leader(long term) when term > 1 -> "leader in " + term;
                        case Leader _, Follower(String _) -> NAMES.reversed().getLast();
                        case Observer.SILENT -> "silent";
                        case Observer.LOUD -> "loud";
                    };
                }
                final SequencedMap<Long, String> log = new LinkedHashMap<>();
                final long limit;
                A(long limit) { this.limit = Math.clamp(limit, 1, 9); super(); }
                Object batches(SequencedCollection<String> entries) {
                    IO.println(log.firstEntry() + entries.getFirst());
                    return entries.stream().gather(java.util.stream.Gatherers.windowFixed(2)).toList();
                }
                """);
        assertThat(findings.forbiddenUses()).isEmpty();
        assertThat(findings.nondeterministicUses()).isEmpty();
    }

    @Test
    void ordinaryCodeIsAccepted() throws IOException {
        BytecodeScanner.Findings findings = scan("""
                        enum Color { RED, GREEN }
                        record Point(int x, int y) implements java.io.Serializable {}
                        static final List<String> NAMES = List.of("a");
                        static final int[] TABLE = {1, 2};
                        static final byte[] KEY = "key".getBytes(java.nio.charset.StandardCharsets.UTF_8);
                        static final Map<Color, Set<String>> NEXT = new EnumMap<>(Color.class);
                        static { NEXT.put(Color.RED, Set.of("a")); }
                        static final Map<Integer, Color> BY_NUMBER =
                                Arrays.stream(Color.values()).collect(java.util.stream.Collectors.toMap(Color::ordinal, c -> c));
                        static final java.util.function.Function<Integer, Integer> TWICE = x -> 2 * x;
                        static final java.util.regex.Pattern WORD = java.util.regex.Pattern.compile("a+");
                        enum Format {
                            ENTRY(io.multiraft.raft.rpc.LogEntry.parser());
                            final com.google.protobuf.Parser<? extends com.google.protobuf.Message> parser;
                            Format(com.google.protobuf.Parser<? extends com.google.protobuf.Message> p) { parser = p; }
                        }
                        static final com.google.protobuf.Message EMPTY = io.multiraft.raft.rpc.LogEntry.getDefaultInstance();
                        static final Object MISSING = new Object();
                        static final A NONE = null;
                        static final Point ORIGIN = new Point(0, 0);
                        static final Optional<Point> NOWHERE = Optional.empty();
                        enum Operation {
                            JOIN(List.of("a")), LEAVE(List.of()) { @Override int cost() { return 2; } };
                            private final List<String> names;
                            Operation(List<String> names) { this.names = names; }
                            int cost() { return names.size(); }
                            boolean hasName(String name) { return names.contains(name); }
                        }
                        sealed interface Role permits Leader, Follower {}
                        static final class Leader implements Role {
                            final Map<Integer, Long> nextIndex = new HashMap<>();
                            void append(int peer) { nextIndex.merge(peer, 1L, Long::sum); }
                        }
                        record Follower() implements Role {}
                        static final Role INITIAL = new Follower();
                        int lookUp(int i) {
                            int sum = 0;
                            for (int each : TABLE) { sum += each + TABLE[i] + TABLE.length; }
                            for (Map.Entry<Color, Set<String>> entry : NEXT.entrySet()) { sum += entry.getValue().size(); }
                            return sum + BY_NUMBER.get(i).ordinal() + new String(KEY).length() + NEXT.get(Color.RED).size();
                        }
                        static final class Cache<K, V> extends LinkedHashMap<K, V> {
                            @Override protected boolean removeEldestEntry(Map.Entry<K, V> eldest) { return size() > 5; }
                        }
                        static class Failure extends RuntimeException {
                            Failure(String message, Throwable cause) { super(message, cause); }
                            @Override public synchronized Throwable fillInStackTrace() { return this; }
                        }
                        private final Object lock = new Object();
                        private final java.util.concurrent.ConcurrentHashMap<String, Point> points = new java.util.concurrent.ConcurrentHashMap<>();
                        private final java.util.concurrent.atomic.AtomicLong counter = new java.util.concurrent.atomic.AtomicLong();
                        private final java.util.concurrent.CompletableFuture<Integer> result = new java.util.concurrent.CompletableFuture<>();
                        void count() {
                            synchronized (lock) { counter.incrementAndGet(); }
                            points.forEach((name, point) -> result.complete(point.x()));
                            result.thenAccept(System.out::println);
                            try { throw new Failure("a", null); } catch (Failure e) { e.printStackTrace(); }
                        }
                        <T> int hash(T value) { return value.hashCode() + 31 * new Point(1, 2).hashCode(); }
                        Object clocks(java.time.Duration d) {
                            return java.time.Instant.ofEpochMilli(5).plus(d).toString() + d.toMillis()
                                    + java.util.concurrent.TimeUnit.MILLISECONDS.toMicros(5);
                        }
                        interface Named { List<String> ALL = List.of(); String name(); int hashCode(); }
                        enum Kind implements Named { ONE }
                        long count(Iterable<String> names) {
                            return java.util.stream.StreamSupport.stream(
                                    names.spliterator(),
                                    false).count();
                        }
                        BitSet bits = new BitSet();
                        java.math.BigInteger big = java.math.BigInteger.TWO.pow(64);
                        String text(Object o) {
                            String block = \"""
                                    a block
                                    \""";
                            var joined = String.join(",", NAMES).toUpperCase(Locale.ROOT) + block.strip();
                            return switch (joined) { case "A" -> "a"; case "B" -> String.format("%d", 5); default -> Objects.toString(o); };
                        }
                        static final Comparator<Point> ORDER = Comparator.comparingInt(Point::x);
                        static final String TEXT = new StringBuilder("a").append("b").toString();
                        static int never = 5;
                        final Map<String, String> map = new HashMap<>();
                        final Map<Color, Integer> colors = new EnumMap<>(Color.class);
                        long seeded() { return new Random(5).nextLong(); }
                        int choose(Color color) { assert color != null; return switch (color) { case RED -> 1; case GREEN -> 2; }; }
                        void print() { System.out.println(Thread.currentThread().getName() + NAMES + map); }
                        public boolean equals(Object other) { return other != null && other.getClass() == getClass(); }
                        public int hashCode() { return Objects.hash(map, colors); }
                        byte[] bytes(String text) throws java.io.IOException {
                            try (java.io.ByteArrayOutputStream bytes = new java.io.ByteArrayOutputStream()) {
                                new java.io.DataOutputStream(bytes).writeUTF(String.format("%s", text));
                                return bytes.toByteArray().clone();
                            }
                        }
                        """);
        assertThat(findings.forbiddenUses()).isEmpty();
        assertThat(findings.nondeterministicUses()).isEmpty();
    }
}
