// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.AbstractStub;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import io.multiraft.grader.text.Text;
import io.multiraft.host.HostListener;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the sources of layers and compiles them against the framework, which is the code that students are given.
 * Compiled classes are cached by a hash of their sources.
 */
public final class LayerCompiler {
    private static final String COMPLETE_MARKER = "complete";
    private static final String REFERENCE = "reference";

    /**
     * Far more unwritten methods than any step has. The limit is needed because a report lists them all, and no time limit
     * applies while it is printed.
     */
    private static final int MAX_UNWRITTEN_METHODS = 100;

    private static final String TEMPORARY_PREFIX = "unfinished-";

    /** A process that was suspended while it compiled needs its folder again, perhaps days later. */
    private static final Duration MAX_TEMPORARY_AGE = Duration.ofDays(30);

    /** Compiles sources into an empty folder. */
    @FunctionalInterface
    public interface Compilation {
        /**
         * Writes the classes of {@code tree} to {@code target}.
         *
         * @throws ImplementationException if the sources do not compile
         */
        void compile(SourceTree tree, List<Path> classPath, Path target) throws IOException;
    }

    private final Path home;
    private final Compilation compilation;
    private final Map<String, Gaps> knownGaps = new ConcurrentHashMap<>();

    /** Creates a compiler for the repository {@code home}. It caches classes in the folder {@code .lab/classes}. */
    public LayerCompiler(Path home) {
        this(home, LayerCompiler::compileInThisProcess);
    }

    /** Creates a compiler that leaves the actual work to {@code compilation}. */
    public LayerCompiler(Path home, Compilation compilation) {
        this.home = home;
        this.compilation = compilation;
    }

    /**
     * Compiles the chosen implementations of {@code layers}.
     *
     * @throws ImplementationException if sources are missing or do not compile
     */
    public synchronized CompiledLayers compile(ImplementationChoice choice, List<Layer> layers) {
        Map<Layer, CompiledPackage> compiled = new EnumMap<>(Layer.class);
        layers.forEach(layer -> compiled.put(layer, compile(choice, layer)));
        return new CompiledLayers(compiled);
    }

    /** Whether this repository contains the reference of {@code layer}, which a student's repository may not have. */
    public boolean hasReference(Layer layer) {
        return publishedReference(REFERENCE, layer).isPresent()
                || !SourceTree.ofReference(home, layer).files().isEmpty();
    }

    /** The names of the steps that the published reference of {@code layer} lacks. */
    public List<String> withheldSteps(Layer layer) {
        return publishedReference(REFERENCE, layer).map(ReferenceJar::withheld).orElse(List.of());
    }

    /** Whether the chosen implementation contains the warm-up. */
    public boolean hasWarmUp(ImplementationChoice choice) {
        String implementation = choice.of(Layer.RAFT);
        return implementation.equals(REFERENCE)
                || SourceTree.of(home, implementation, Layer.RAFT).files().stream()
                        .anyMatch(file -> file.endsWith(SourceTree.WARM_UP_FILE));
    }

    /** The published jar of the reference; empty if another implementation was chosen, or if there is no jar. */
    private Optional<ReferenceJar> publishedReference(String implementation, Layer layer) {
        return implementation.equals(REFERENCE) ? ReferenceJar.in(home, layer.lab()) : Optional.empty();
    }

    /**
     * Replaces each unfinished layer by the reference implementation. {@link Gaps} defines which are
     * unfinished. Layers that the user has chosen individually are never replaced. In a
     * repository without the reference, the choice remains unchanged.
     *
     * @param isOptional whether a step may stay unwritten
     * @param onNotice receives a line for each lab in which the reference replaces the chosen implementation
     */
    public ImplementationChoice replaceUnfinishedLayers(
            ImplementationChoice choice, Predicate<String> isOptional, List<Layer> layers, Consumer<String> onNotice) {
        ImplementationChoice completed = choice;
        Set<String> notices = new LinkedHashSet<>();
        for (Layer layer : layers) {
            if (choice.overrides().containsKey(layer) || !hasReference(layer)) {
                continue;
            }
            Gaps gaps = gaps(SourceTree.of(home, choice.of(layer), layer));
            NavigableMap<String, UnwrittenMethod> unfinished = gaps.unfinishedSteps();
            unfinished.keySet().removeIf(isOptional);
            if (!withheldSteps(layer).containsAll(unfinished.keySet())) {
                completed = completed.with(layer, REFERENCE);
                UnwrittenMethod first = unfinished.firstEntry().getValue();
                Text reason = gaps.compilerError().isPresent()
                        ? gaps.compilerError().get().withPlace(Text.of("load.does-not-compile"))
                        : Text.of("load.unwritten", first.step(), first.place());
                notices.add(Text.format("load.running-reference", layer.lab(), reason));
            }
        }
        notices.forEach(onNotice);
        return completed;
    }

    /** What is still to be written in {@code tree}. It is compiled if it marks any gap. */
    public Gaps gaps(SourceTree tree) {
        return knownGaps.computeIfAbsent(tree.folder() + tree.hash(), key -> Gaps.of(tree, this));
    }

    /** The steps for which the chosen implementation of {@code layer} is still unwritten. */
    public Collection<String> unfinishedSteps(ImplementationChoice choice, Layer layer) {
        return choice.of(layer).equals(REFERENCE)
                ? withheldSteps(layer)
                : gaps(SourceTree.of(home, choice.of(layer), layer))
                        .unfinishedSteps()
                        .keySet();
    }

    /** Names the gap for which {@code step} is one of the {@link #unfinishedSteps} of a student's code. */
    public Text describeGap(ImplementationChoice choice, Layer layer, String step) {
        UnwrittenMethod gap = gaps(SourceTree.of(home, choice.of(layer), layer))
                .unfinishedSteps()
                .get(step);
        return Text.of("load.unwritten", step, gap.place());
    }

    /** The methods of {@code step} that are still to be written; the reference has none. */
    public List<UnwrittenMethod> unwrittenMethods(
            ImplementationChoice choice, List<Layer> layers, String step, Predicate<String> isOptional) {
        return gapsOf(choice, layers)
                .flatMap(gaps -> gaps.toWriteIn(step, isOptional).stream())
                .limit(MAX_UNWRITTEN_METHODS)
                .toList();
    }

    /** The gaps of all steps that are {@linkplain Gaps#inUsedFiles in used files}, whether or not any code calls them. */
    public List<UnwrittenMethod> gapsInUsedFiles(ImplementationChoice choice, List<Layer> layers) {
        return gapsOf(choice, layers)
                .flatMap(gaps -> gaps.inUsedFiles().stream())
                .toList();
    }

    /** The gaps of all steps, also in files that no code uses. */
    public List<UnwrittenMethod> markedGaps(ImplementationChoice choice, List<Layer> layers) {
        return gapsOf(choice, layers).flatMap(gaps -> gaps.marked().stream()).toList();
    }

    private Stream<Gaps> gapsOf(ImplementationChoice choice, List<Layer> layers) {
        return layers.stream()
                .filter(layer -> !choice.of(layer).equals(REFERENCE))
                .map(layer -> SourceTree.of(home, choice.of(layer), layer))
                .distinct()
                .map(this::gaps);
    }

    /** Compiles the chosen implementation of {@code layer}. */
    public CompiledPackage compile(ImplementationChoice choice, Layer layer) {
        return publishedReference(choice.of(layer), layer)
                .map(jar -> cached(jar.packageName(), jar.hash() + CompiledPackage.PUBLISHED, jar::extract))
                .orElseGet(() -> compile(SourceTree.of(home, choice.of(layer), layer)));
    }

    /**
     * Returns the classes of {@code tree}, and compiles them first if they are not cached.
     *
     * @throws ImplementationException if the sources do not compile; its message contains the compiler's errors
     */
    public CompiledPackage compile(SourceTree tree) {
        return compile(tree, frameworkClassPath());
    }

    /**
     * The classes of {@code layer} with this {@link CompiledPackage#version}: those of the reference, or those that this
     * repository has compiled before, from its own sources or from others. Empty if there are none.
     */
    public Optional<CompiledPackage> findVersion(Layer layer, String version) {
        if (version.equals(REFERENCE)) {
            return hasReference(layer)
                    ? Optional.of(compile(ImplementationChoice.all(REFERENCE), layer))
                    : Optional.empty();
        } else if (!version.matches("\\p{XDigit}+")) {
            return Optional.empty(); // the text comes from the network
        }
        String packageName = SourceTree.ofStudent(home, layer).packageName();
        return Optional.of(folderInCache(packageName, version + "-" + newestModification(frameworkClassPath())))
                .filter(folder -> Files.exists(folder.resolve(COMPLETE_MARKER)))
                .map(folder -> new CompiledPackage(folder.toString(), packageName));
    }

    /** Like {@link #compile(SourceTree)}, against other classes than those of the framework. */
    public CompiledPackage compile(SourceTree tree, List<Path> classPath) {
        String hash = tree.hash();
        try {
            CompiledPackage classes = cached(tree.packageName(), hash + "-" + newestModification(classPath), folder -> {
                compilation.compile(tree, classPath, folder);
                rejectClassesOutsidePackage(tree, folder);
                if (!tree.hash().equals(hash)) {
                    throw new ConcurrentModificationException();
                }
            });
            keepSources(classes, tree, hash);
            return classes;
        } catch (ConcurrentModificationException e) {
            return compile(tree, classPath); // the sources have changed since they were hashed
        }
    }

    private static void keepSources(CompiledPackage classes, SourceTree tree, String hash) {
        try {
            CompiledSources.keep(classes, tree, hash);
        } catch (IOException | UncheckedIOException e) {
            // grading does not need them, and a page says that they are missing
        }
    }

    /** The packages in {@code folder} of a published reference, which has a subfolder with the name of each. */
    public List<CompiledPackage> extract(String folder) {
        return ReferenceJar.withPackage(home, folder.replace('/', '.'))
                .limit(1)
                .map(jar -> cached(jar.packageName(), jar.hash() + CompiledPackage.PUBLISHED, jar::extract))
                .flatMap(root -> FileAccess.list(Path.of(root.folder(), folder)).stream())
                .map(classes -> new CompiledPackage(
                        classes.toString(), classes.getFileName().toString()))
                .toList();
    }

    /** Writes the classes of a package into a folder. */
    private interface ClassSource {
        void writeTo(Path folder) throws IOException;
    }

    /** Returns the package from the cache. If it is not there, {@code classes} writes it. */
    private CompiledPackage cached(String packageName, String version, ClassSource classes) {
        Path target = folderInCache(packageName, version);
        if (!Files.exists(target.resolve(COMPLETE_MARKER))) {
            FileAccess.runUnchecked(() -> addToCache(target, classes));
        }
        return new CompiledPackage(target.toString(), packageName);
    }

    private Path folderInCache(String packageName, String version) {
        // The folder of a hunt has all copies of the student's code, so deleting it deletes them. It may be handed out,
        // so the reference stays in the repository around it.
        Path owner = packageName.startsWith(SourceTree.REFERENCE_PACKAGES) ? LabHome.repositoryOf(home) : home;
        return owner.resolve(".lab/classes").resolve(packageName + "-" + version);
    }

    /** Uses a temporary folder, because other processes may look for the same classes at the same time. */
    private static void addToCache(Path target, ClassSource classes) throws IOException {
        Path cache = Files.createDirectories(target.getParent());
        deleteAbandonedFolders(cache);
        Path temporary = Files.createTempDirectory(cache, TEMPORARY_PREFIX);
        try {
            classes.writeTo(temporary);
            Files.createFile(temporary.resolve(COMPLETE_MARKER));
            try {
                FileAccess.move(temporary, target);
            } catch (FileSystemException e) {
                if (!Files.exists(target.resolve(COMPLETE_MARKER))) {
                    throw e;
                } // otherwise another process was faster
            }
        } finally {
            FileAccess.deleteFolder(temporary);
        }
    }

    /** Deletes the temporary folders of processes that ended while they were compiling, for example at a time limit. */
    private static void deleteAbandonedFolders(Path cache) throws IOException {
        Instant oldestInUse = Instant.now().minus(MAX_TEMPORARY_AGE);
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(cache, TEMPORARY_PREFIX + "*")) {
            for (Path folder : folders) {
                try {
                    if (Files.getLastModifiedTime(folder).toInstant().isBefore(oldestInUse)) {
                        MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
                    }
                } catch (IOException e) {
                    // another process has renamed or deleted the folder in the meantime
                }
            }
        }
    }

    /** Compiles {@code tree} without annotation processors. */
    public static void compileInThisProcess(SourceTree tree, List<Path> classPath, Path target) throws IOException {
        Javac.compile(tree, classPath, target);
    }

    /** All classes of a layer must be in its package or a subpackage. */
    private static void rejectClassesOutsidePackage(SourceTree tree, Path target) {
        for (String name : LayerClassLoader.classNamesIn(target)) {
            if (!name.startsWith(tree.packageName() + ".")) {
                Path folder = tree.repository().relativize(tree.folder());
                throw new ImplementationException(
                        Text.of("load.class-outside-package", name, tree.packageName(), folder));
            }
        }
    }

    /** The jars or folders that implementations are compiled against. */
    public static List<Path> frameworkClassPath() {
        Stream<Class<?>> libraries = Stream.of(
                HostListener.class,
                JsonProperty.class,
                MethodDescriptor.class,
                AbstractStub.class,
                ProtoUtils.class,
                MessageLite.class);
        return Stream.concat(Stream.of(Layer.values()).flatMap(layer -> layer.factories().stream()), libraries)
                .map(LayerCompiler::locationOf)
                .distinct()
                .toList();
    }

    /** The jar or folder that contains the class file of {@code type}. */
    public static Path locationOf(Class<?> type) {
        try {
            URI location =
                    type.getProtectionDomain().getCodeSource().getLocation().toURI();
            // in a locale without UTF-8, Path.of would misread the characters; File knows no servers
            return location.getAuthority() == null ? new File(location).toPath() : Path.of(location);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String newestModification(List<Path> paths) {
        long newest = 0;
        for (Path path : paths) {
            newest = Math.max(
                    newest,
                    FileAccess.unchecked(() -> Files.getLastModifiedTime(path)).toMillis());
        }
        return Long.toHexString(newest);
    }
}
