// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.order.OrderRewriter;
import io.multiraft.grader.probe.Probes;
import io.multiraft.grader.sim.CreatedObjects;
import io.multiraft.grader.sim.ThrowableSummary;
import io.multiraft.grader.text.Text;
import io.multiraft.txn.TxnFactory;
import io.multiraft.txn.layer.NoTransactions;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Loads the classes of one {@link CompiledPackage}. Classes that are in its folder are loaded from that folder; the
 * framework and the libraries come from the parent class loader. The grader and all other implementations are hidden.
 * Code that the {@link BytecodeScanner} forbids is not loaded, and all other code passes the {@link OrderRewriter}.
 *
 * <p>The folder contains classes of other packages only if a mutant or variant replaces classes of the framework.
 */
final class LayerClassLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    private static final Pattern HIDDEN_CLASSES = Pattern.compile("io\\.multiraft\\.(grader|solutions|lab\\d)\\..*");

    private final Path classes;
    private final String ownPackage;
    /** Whether pages may show the fields of this package's objects. */
    private final boolean showsFields;

    /** Inserts probes into a class file; null if classes get none. */
    private final UnaryOperator<byte[]> insertProbes;

    /**
     * Creates a class loader for {@code compiled}.
     *
     * @throws ImplementationException if its code must not be run
     */
    LayerClassLoader(CompiledPackage compiled, boolean showsFields) {
        super(
                new URL[] {FileAccess.unchecked(new File(compiled.folder()).toURI()::toURL)},
                LayerClassLoader.class.getClassLoader());
        if (!compiled.belongsToReference()) { // the reference and its mutants are trusted
            BytecodeScanner.scan(compiled).requireAllowed();
        }
        this.classes = Path.of(compiled.folder());
        this.ownPackage = compiled.packageName() + ".";
        this.showsFields = showsFields;
        this.insertProbes = null;
    }

    private LayerClassLoader(LayerClassLoader original, UnaryOperator<byte[]> insertProbes) {
        super(original.getURLs(), original.getParent());
        this.classes = original.classes;
        this.ownPackage = original.ownPackage;
        this.showsFields = original.showsFields;
        this.insertProbes = insertProbes;
    }

    /** A loader for a second copy of the same classes, which have been checked already. */
    LayerClassLoader withProbes(UnaryOperator<byte[]> insert) {
        return new LayerClassLoader(this, insert);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try {
            byte[] compiled = Files.readAllBytes(classes.resolve(name.replace('.', '/') + ".class"));
            byte[] classFile = OrderRewriter.rewrite(insertProbes == null ? compiled : insertProbes.apply(compiled));
            return defineClass(name, classFile, 0, classFile.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            if (name.startsWith(ownPackage) || replacesFrameworkClass(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
            if (insertProbes != null && name.equals(Probes.class.getName())) {
                return Probes.class;
            }
            if (HIDDEN_CLASSES.matcher(name).matches() && !OrderRewriter.provides(name)) {
                throw new ClassNotFoundException(Text.english("load.class-not-available", name));
            }
            return super.loadClass(name, resolve);
        }
    }

    boolean showsFields() {
        return showsFields;
    }

    private boolean replacesFrameworkClass(String name) {
        return name.startsWith("io.multiraft.") && findResource(name.replace('.', '/') + ".class") != null;
    }

    /**
     * Finds the only class that implements {@code factory}. For each call, the returned factory creates a new instance
     * of that class with its no-argument constructor, so that nodes cannot share the fields of a factory.
     *
     * @throws ImplementationException if there is no such class or more than one, or if it cannot be instantiated
     */
    <F> F createFactory(Class<F> factory) {
        List<? extends Class<?>> found = classNamesIn(classes).stream()
                .map(this::load)
                .filter(type -> factory.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers()))
                .toList();
        if (found.isEmpty() && factory == TxnFactory.class) {
            return factory.cast(new NoTransactions());
        } else if (found.isEmpty()) {
            throw ImplementationException.missing(factory);
        } else if (found.size() > 1) {
            throw new ImplementationException(Text.of(
                    "load.not-one-factory",
                    ownPackage.substring(0, ownPackage.length() - 1),
                    factory.getSimpleName(),
                    Text.list(found.stream().map(Class::getName).toList())));
        }
        Class<?> type = found.get(0);
        instantiate(factory, type); // reports an error before the first run
        return factory.cast(Proxy.newProxyInstance(
                factory.getClassLoader(), new Class<?>[] {factory}, (proxy, method, arguments) -> {
                    try {
                        F instance = instantiate(factory, type);
                        if (method.getReturnType() == void.class) {
                            CreatedObjects.add(instance); // the warm-up is its own factory
                        }
                        Object created = method.invoke(instance, withFixedLists(arguments));
                        CreatedObjects.add(created);
                        return created;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** An isolated grading passes only copies of lists, so the code must not be able to change one here either. */
    private static Object[] withFixedLists(Object[] arguments) {
        return arguments == null
                ? null
                : Stream.of(arguments)
                        .map(each -> each instanceof List<?> list ? List.copyOf(list) : each)
                        .toArray();
    }

    /** Creates an instance of {@code type}. Reports exceptions of its constructor and of static initialisers. */
    private static <F> F instantiate(Class<F> factory, Class<?> type) {
        Throwable thrown;
        try {
            return factory.cast(type.getConstructor().newInstance());
        } catch (InvocationTargetException e) {
            thrown = e.getCause();
        } catch (LinkageError e) {
            thrown = e;
        } catch (ReflectiveOperationException e) {
            throw new ImplementationException(Text.of("load.factory-not-public", type.getName()));
        }
        if (thrown instanceof VirtualMachineError error && !(error instanceof StackOverflowError)) {
            throw error;
        }
        throw new ImplementationException(Text.of(
                "load.constructor-threw", type.getName(), CodeUnderTest.description(ThrowableSummary.of(thrown))));
    }

    /** The names of all classes in the folder {@code classes}, sorted. */
    static List<String> classNamesIn(Path classes) {
        return FileAccess.filesIn(classes).stream()
                .map(file -> FileAccess.relativePath(classes, file))
                .filter(name -> name.endsWith(".class"))
                .map(name ->
                        name.substring(0, name.length() - ".class".length()).replace('/', '.'))
                .sorted()
                .toList();
    }

    private Class<?> load(String name) {
        try {
            return Class.forName(name, false, this);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }
}
