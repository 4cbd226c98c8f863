// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.sim.OrderSeed;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Where Java leaves an order open, the seed decides it, and nothing else about a table changes. */
class OpenOrderTest {
    private static final String HEAD = """
            package io.multiraft.lab1;
            import module java.base;
            import io.multiraft.raft.rpc.LogEntry;
            public class A {
              enum E { A, B, C, D, E, F }
              record Key(E e) {}
              record Id(long id, String name) {}
              static class Plain { final int n; Plain(int n) { this.n = n; } public String toString() { return "p" + n; } }
              static class Hashed extends Plain { final E e = E.A; Hashed(int n) { super(n); }
                public int hashCode() { return Objects.hash(n, e); } }
              static class Holder extends Plain { final Object part = new Object(); Holder(int n) { super(n); }
                public int hashCode() { return part.hashCode(); } }
              static class Table extends HashMap<Plain, Integer> { public Integer put(Plain k, Integer v) { return super.put(k, v); } }
              static class Constants { static final Set<Integer> ALL = Set.of(1, 2, 3, 4, 5, 6);
                static final List<Integer> FIXED = List.copyOf(ALL); }
              static List<Plain> plain() { return IntStream.range(0, 6).mapToObj(Plain::new).toList(); }
              static List<Long> numbers() { return List.of(77L, 3L, 1000L, 19L, 35L, 8L); }
              static <K, M extends Map<K, Integer>> M fill(M map, List<K> keys) { keys.forEach(key -> map.put(key, 1)); return map; }
              static <T> T with(T table, Consumer<T> change) { change.accept(table); return table; }
            """;

    static final List<String> OPEN = List.of(
            "Set.copyOf(numbers())",
            "Set.of(1, 2, 3, 4, 5)",
            "Set.of(E.values())",
            "Map.of(1, 1, 2, 2, 3, 3, 4, 4).keySet()",
            "Map.copyOf(fill(new TreeMap<>(), numbers())).keySet()",
            "Map.ofEntries(Map.entry(1, 1), Map.entry(2, 2), Map.entry(3, 3)).values()",
            "Optional.of(numbers()).map(Set::copyOf).get()",
            "numbers().stream().collect(Collectors.toUnmodifiableSet())",
            "numbers().stream().collect(Collectors.toUnmodifiableMap(n -> n, n -> n)).values()",
            "Constants.ALL",
            "new HashSet<>(plain())",
            "new HashSet<>(List.of(E.values())).stream().toList()",
            "Arrays.asList(new HashSet<>(plain()).toArray())",
            "(Set<?>) new HashSet<>(plain()).clone()",
            "Stream.of(E.values()).map(Key::new).collect(Collectors.toSet())",
            "plain().stream().map(p -> new Holder(p.n)).collect(Collectors.toCollection(HashSet::new))",
            "numbers().stream().map(n -> LogEntry.newBuilder().setTerm(n).build()).collect(Collectors.toSet())",
            "plain().stream().collect(Collectors.groupingBy(p -> p)).values()",
            "plain().stream().collect(Collectors.toMap(p -> p, p -> p.n)).values()",
            "plain().stream().collect(Collectors.toConcurrentMap(p -> p, p -> p.n)).values()",
            "fill(new HashMap<>(), plain()).entrySet()",
            "fill(HashMap.newHashMap(2), plain()).keySet()",
            "new HashMap<>(fill(new LinkedHashMap<>(), plain())).keySet()",
            "((Map<?, ?>) fill(new HashMap<>(), plain()).clone()).keySet()",
            "fill(new Table(), plain()).keySet()",
            "fill(new Hashtable<>(), plain()).keySet()",
            "fill(new IdentityHashMap<>(), plain()).keySet()",
            "fill(new ConcurrentHashMap<>(), plain()).keySet()",
            "with(ConcurrentHashMap.<Plain>newKeySet(), set -> set.addAll(plain()))",
            "with(Collections.newSetFromMap(new HashMap<Plain, Boolean>()), set -> set.addAll(plain()))",
            "with(new HashSet<Object>(numbers()), set -> set.addAll(plain()))",
            "with(new HashSet<>(plain()), set -> set.removeIf(p -> p.n == 2))",
            "with(fill(new HashMap<Plain, Integer>(), plain()), map -> map.replaceAll((p, v) -> p.n)).values()",
            "with(new HashMap<Plain, Integer>(), map -> plain().forEach(p -> map.merge(p, p.n, Integer::sum))).values()",
            "with(fill(new ConcurrentHashMap<Plain, Integer>(), plain()), map -> map.forEach((p, v) -> { if (p.n < 2) map.remove(p); })).keySet()",
            "with(new HashSet<>(plain()), set -> { for (int i = 0; i < 99; i++) { var p = new Plain(i); set.add(p); set.remove(p); } })");

    static final List<String> AS_IN_JAVA = List.of(
            "new HashSet<>(numbers())",
            "fill(new HashMap<>(), numbers()).keySet()",
            "new HashMap<>(fill(new TreeMap<>(), numbers().subList(0, 3))).keySet()",
            "numbers().stream().map(n -> new Id(n, \"x\")).collect(Collectors.toSet())",
            "numbers().stream().collect(Collectors.groupingBy(n -> n % 5)).entrySet()",
            "new LinkedHashSet<>(plain())",
            "List.of(Objects.hash(1, \"x\", null), new Id(1, \"x\").hashCode(), numbers().hashCode())",
            "List.of(Set.of(1, 2, 3).equals(Set.of(3, 2, 1)), Map.of(1, 2, 3, 4).get(3), Set.of(1, 2).contains(2))");

    static final List<String> REPEATABLE = List.of(
            "Constants.FIXED",
            "plain().stream().map(p -> new Hashed(p.n)).collect(Collectors.toSet())",
            "List.of(new Key(E.B).hashCode(), LogEntry.newBuilder().setTerm(3).build().hashCode())",
            "Stream.of(new Key(E.B)).map(Key::hashCode).toList()",
            "Stream.generate(new Key(E.B)::hashCode).limit(1).toList()");

    private static final Map<String, Class<? extends Throwable>> THROWING = Map.of(
            "List.of(new Plain(1).hashCode())", IllegalStateException.class,
            "List.of(Objects.hash(new Holder(1)))", IllegalStateException.class,
            "Set.of(1, 2, 1)", IllegalArgumentException.class,
            "Set.of(1, null)", NullPointerException.class,
            "with(Set.of(1, 2), set -> set.add(3))", UnsupportedOperationException.class,
            "with(new HashSet<>(plain()), set -> set.forEach(set::remove))", ConcurrentModificationException.class);

    private static final List<String> ALL = Stream.of(OPEN, AS_IN_JAVA, REPEATABLE, THROWING.keySet())
            .flatMap(cases -> cases.stream())
            .toList();

    private static CompiledPackage compiled;
    private static ClassLoader first;
    private static ClassLoader second;

    @BeforeAll
    static void compile(@TempDir Path home) {
        SourceTree tree = SourceTree.ofStudent(home, Layer.RAFT);
        String cases = ALL.stream()
                .map(code ->
                        "public static class C%d implements Supplier<Object> { public Object get() { return List.copyOf(%s); } }\n"
                                .formatted(ALL.indexOf(code), code))
                .collect(Collectors.joining());
        FileAccess.write(tree.folder().resolve("A.java"), HEAD + cases + "}");
        compiled = new LayerCompiler(home).compile(tree);
        first = new LayerClassLoader(compiled, true);
        second = new LayerClassLoader(compiled, true);
    }

    private static List<String> result(ClassLoader loader, String code, long seed) {
        OrderSeed.current().beginRun(seed);
        try {
            Object instance = loader.loadClass("io.multiraft.lab1.A$C" + ALL.indexOf(code))
                    .getConstructor()
                    .newInstance();
            return ((List<?>) ((Supplier<?>) instance).get())
                    .stream().map(String::valueOf).toList();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> inPlainJava(String code) throws Exception {
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {Path.of(compiled.folder()).toUri().toURL()}, OpenOrderTest.class.getClassLoader())) {
            return result(loader, code, 0);
        }
    }

    @ParameterizedTest
    @FieldSource("OPEN")
    void theSeedDecidesAnOpenOrder(String code) throws Exception {
        assertThat(result(first, code, 1))
                .isEqualTo(result(second, code, 1))
                .containsExactlyInAnyOrderElementsOf(inPlainJava(code));
        assertThat(LongStream.range(0, 8)
                        .mapToObj(seed -> result(first, code, seed))
                        .distinct())
                .hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @FieldSource("AS_IN_JAVA")
    void whatIsRepeatableInJavaDoesNotChange(String code) throws Exception {
        assertThat(result(first, code, 1)).isEqualTo(inPlainJava(code));
        assertThat(OrderSeed.current().places()).isEmpty();
    }

    @ParameterizedTest
    @FieldSource("REPEATABLE")
    void constantsAndHashCodesOfValuesAreTheSameForAllServers(String code) {
        assertThat(result(new LayerClassLoader(compiled, true), code, 1))
                .isEqualTo(result(new LayerClassLoader(compiled, true), code, 2));
    }

    @Test
    void mistakesAreStillExceptions() {
        THROWING.forEach((code, type) ->
                assertThatThrownBy(() -> result(first, code, 1), code).isInstanceOf(type));
    }

    @Test
    void theLineOfAUseIsKnown() {
        result(first, OPEN.getFirst(), 1);
        assertThat(OrderSeed.current().places())
                .containsExactly("A.java:" + (HEAD.lines().count() + 1));
    }
}
