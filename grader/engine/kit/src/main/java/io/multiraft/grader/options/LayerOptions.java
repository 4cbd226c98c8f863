// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.options;

import io.multiraft.grader.course.Course;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.text.Names;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The option that chooses the implementation of all layers. Subclasses add options for single layers. */
public abstract class LayerOptions {
    static final String PARAMETER_LABEL = "IMPL";
    private static final String MINE = "mine";
    private static final List<String> KEYWORDS = List.of(MINE, "reference");

    @Option(names = "--impl", paramLabel = PARAMETER_LABEL)
    private String implementation;

    /** The value of the option for {@code layer}; null if there is no such option or it was not given. */
    abstract String optionFor(Layer layer);

    /** Whether an implementation was requested, at least for one layer. */
    public final boolean isSpecified() {
        return implementation != null || Stream.of(Layer.values()).anyMatch(layer -> optionFor(layer) != null);
    }

    /** Whether an implementation was requested for {@code layer}, by its own option or by {@code --impl}. */
    public final boolean isSpecified(Layer layer) {
        return implementation != null || optionFor(layer) != null;
    }

    /** The requested implementations. */
    public final ImplementationChoice choice() {
        ImplementationChoice choice = ImplementationChoice.all(implementation == null ? MINE : checked(implementation));
        for (Layer layer : Layer.values()) {
            String chosen = optionFor(layer);
            choice = chosen == null ? choice : choice.with(layer, checked(chosen));
        }
        return choice;
    }

    private static String checked(String implementation) {
        if (KEYWORDS.contains(implementation) || Files.isDirectory(Path.of(implementation))) {
            return implementation;
        }
        throw new IllegalArgumentException(Text.format(
                "load.no-such-implementation", implementation, Names.didYouMean(implementation, KEYWORDS.stream())));
    }

    /**
     * The implementations to run outside of the simulation. Without {@code --impl}, the reference replaces layers that
     * are not finished, apart from optional steps. {@code onNotice} receives one line for each lab with a replaced layer.
     */
    public final ImplementationChoice runnableChoice(
            Predicate<String> isOptional, List<Layer> layers, Consumer<String> onNotice) {
        ImplementationChoice choice = choiceInCourse(layers, onNotice);
        return implementation == null
                ? new LayerCompiler(LabHome.path()).replaceUnfinishedLayers(choice, isOptional, layers, onNotice)
                : choice;
    }

    /** The requested implementations, with the reference for the labs that the course gives. */
    public final ImplementationChoice choiceInCourse(List<Layer> layers, Consumer<String> onNotice) {
        ImplementationChoice requested = choice();
        ImplementationChoice choice = Course.of(LabHome.path()).withGivenLabs(requested);
        layers.stream()
                .filter(layer -> !choice.of(layer).equals(requested.of(layer)))
                .map(Layer::lab)
                .distinct()
                .forEach(lab -> onNotice.accept(Text.format("load.running-given-lab", lab)));
        return choice;
    }

    /** Compiles and loads the {@link #runnableChoice}. */
    public final Implementations loadRunnable(
            Predicate<String> isOptional, List<Layer> layers, Consumer<String> onNotice) {
        return new Implementations(
                new LayerCompiler(LabHome.path()).compile(runnableChoice(isOptional, layers, onNotice), layers));
    }
}
