// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.config.ConfigFactory;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvClientFactory;
import io.multiraft.kv.KvStoreFactory;
import io.multiraft.raft.RaftFactory;
import io.multiraft.service.ServiceFactory;
import io.multiraft.shard.ShardClientFactory;
import io.multiraft.shard.ShardFactory;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.layer.TxnLayer;
import io.multiraft.warmup.WarmUp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The factories of the layers under test. Each layer is loaded when one of its factories is first requested. */
public final class Implementations {
    /** Provides factories. */
    @FunctionalInterface
    public interface Source {
        /**
         * Creates the object that implements {@code factory}; called once for each factory.
         *
         * @throws ImplementationException if there is none or it cannot be created
         */
        Object create(Class<?> factory);
    }

    /** Provides the class loader of each package. */
    @FunctionalInterface
    interface Loaders {
        LayerClassLoader loader(CompiledPackage classes, boolean showsFields);
    }

    private final Source source;
    private final Map<Class<?>, Object> factories = new HashMap<>();
    private final Set<Layer> layers;
    private final Function<Layer, String> versions;
    private final Function<ShownSource, ProbedCode> loadWithProbes;
    private final Map<ShownSource, ProbedCode> probedCopies = new EnumMap<>(ShownSource.class);

    /** Loads the layers from compiled classes. */
    public Implementations(CompiledLayers classes) {
        this(classes, new LoadedPackages());
    }

    Implementations(CompiledLayers classes, LoadedPackages packages) {
        this(classes, packages, packages::loader);
    }

    Implementations(CompiledLayers classes, LoadedPackages packages, Loaders loaders) {
        boolean isAllReference = classes.layers().values().stream().allMatch(CompiledPackage::belongsToReference);
        this.source = loadingFrom(loaders, classes::packageOf, /* showsReference= */ isAllReference);
        this.layers = classes.layers().keySet();
        this.versions = layer -> classes.packageOf(layer).version();
        this.loadWithProbes = shown -> ProbedCode.load(this, classes, packages, shown);
    }

    /** Takes the factories from {@code source}. */
    public Implementations(Source source) {
        this(source, Set.of(Layer.values()), layer -> "");
    }

    private Implementations(Source source, Set<Layer> layers, Function<Layer, String> versions) {
        this.source = source;
        this.layers = layers;
        this.versions = versions;
        this.loadWithProbes = shown -> ProbedCode.unavailable(this, Text.of("probe.runs-isolated"));
    }

    /** A copy in which {@code wrapper} is applied to the factory with this type. */
    public <F> Implementations wrapping(Class<F> type, UnaryOperator<F> wrapper) {
        return new Implementations(
                wanted -> wanted == type ? wrapper.apply(factory(type)) : factory(wanted), layers, versions);
    }

    synchronized ProbedCode withProbes(ShownSource shown) {
        return probedCopies.computeIfAbsent(shown, loadWithProbes);
    }

    private static Source loadingFrom(
            Loaders loaders, Function<Layer, CompiledPackage> packageOf, boolean showsReference) {
        return type -> {
            CompiledPackage classes = packageOf.apply(Layer.providing(type));
            boolean showsFields = !classes.belongsToReference() || (showsReference && !classes.wasPublished());
            Object factory = loaders.loader(classes, showsFields).createFactory(type);
            return switch (factory) {
                case RaftFactory rafts -> RaftWithOwnTimers.around(rafts);
                case ServiceFactory services ->
                    ReadsThroughLog.ifNeeded(services, classes, packageOf.apply(Layer.RAFT));
                default -> factory;
            };
        };
    }

    /**
     * Chooses implementations by system properties: {@code lab.impl} for all layers ({@code mine} by default), and
     * {@code lab.raft}, {@code lab.kv} etc. for individual layers. Each layer is compiled when one of its factories is
     * first requested.
     */
    public static Implementations fromSystemProperties() {
        return fromSystemProperties(choice -> choice);
    }

    /** The same, where {@code adjustment} may change the choice. */
    public static Implementations fromSystemProperties(UnaryOperator<ImplementationChoice> adjustment) {
        ImplementationChoice choice = ImplementationChoice.all(System.getProperty("lab.impl", "mine"));
        for (Layer layer : Layer.values()) {
            String chosen = System.getProperty(layer.systemProperty());
            choice = chosen == null ? choice : choice.with(layer, chosen);
        }
        LayerCompiler compiler = new LayerCompiler(home());
        ImplementationChoice finalChoice = adjustment.apply(choice);
        return new Implementations(loadingFrom(
                new LoadedPackages()::loader,
                layer -> compiler.compile(finalChoice, layer),
                /* showsReference= */ false));
    }

    /**
     * The folder in the system property {@code lab.home}, if it is set. Otherwise, the first of these folders that
     * contains the launcher {@code lab}: the current folder, one of its parents, or a folder that contains this
     * program.
     */
    public static Path home() {
        String named = System.getProperty("lab.home");
        if (named != null) {
            return Path.of(named).toAbsolutePath().normalize();
        }
        Path here = Path.of("").toAbsolutePath();
        return Stream.of(here, LayerCompiler.locationOf(Implementations.class))
                .flatMap(start -> Stream.iterate(start, folder -> folder != null, Path::getParent))
                .filter(folder -> Files.isRegularFile(folder.resolve("lab")))
                .findFirst()
                .orElseThrow(() -> new ImplementationException(
                        ImplementationException.Kind.NOT_FOUND, Text.of("load.no-repository", here)));
    }

    /** The node of the warm-up. Each call of {@code start} goes to a new object. */
    public WarmUp warmUp() {
        return factory(WarmUp.class);
    }

    /** The Raft under test. */
    public RaftFactory raft() {
        return factory(RaftFactory.class);
    }

    /** The replicated service under test. */
    public ServiceFactory service() {
        return factory(ServiceFactory.class);
    }

    /** The key-value store under test. */
    public KvStoreFactory kvStore() {
        return factory(KvStoreFactory.class);
    }

    /** The client of the key-value store under test. */
    public KvClientFactory kvClient() {
        return factory(KvClientFactory.class);
    }

    /** The config server under test. */
    public ConfigFactory config() {
        return factory(ConfigFactory.class);
    }

    /** The shard server under test. */
    public ShardFactory shard() {
        return factory(ShardFactory.class);
    }

    /** The client of the sharded key-value store under test. */
    public ShardClientFactory shardClient() {
        return factory(ShardClientFactory.class);
    }

    /** The transactions under test. If the code has none, they throw a {@code TodoException} when they are used. */
    public TxnLayer transactions() {
        return new TxnLayer(
                factory(TxnFactory.class),
                (configClient, options) -> shardClient().create(configClient, options));
    }

    /** Whether the classes under test contain the layer of {@code factory}. */
    public boolean contains(Class<?> factory) {
        return factory == TxnFactory.class
                ? layers.contains(Layer.SHARD)
                : layers.stream().anyMatch(layer -> layer.factories().contains(factory));
    }

    /** The {@link CompiledPackage#version} of {@code layer}, which must be among the classes; empty if it is unknown. */
    public String versionOf(Layer layer) {
        return versions.apply(layer);
    }

    /** The factory with this type. */
    public synchronized <F> F factory(Class<F> type) {
        Object created = factories.get(type);
        if (created == null) {
            created = source.create(type);
            factories.put(type, created);
        }
        return type.cast(created);
    }
}
