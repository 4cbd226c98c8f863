// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.io.Resources;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.toml.TomlMapper;

/**
 * A lab, as the resource {@code lab.toml} of its module describes it. The module also has the lab's graded tests, its
 * {@link Hints}, the titles of its steps and tests, and a question and a reason for each {@link Rule}.
 *
 * @param name for example {@code lab1}
 * @param handout path of the handout in the repository
 * @param layers the layers that the lab's tests use, lowest first
 * @param classSchedules default number of random runs for each submission of a class
 * @param table the whole file
 */
public record LabDescription(String name, String handout, List<Layer> layers, long classSchedules, JsonNode table) {

    /** All labs on the class path, in the order in which students do them. */
    public static final List<LabDescription> ALL = findAll();

    static final List<String> NAMES = Lists.transform(ALL, LabDescription::name);

    private static List<LabDescription> findAll() {
        String resource = LabDescription.class.getPackageName().replace('.', '/') + "/lab.toml";
        return LabDescription.class
                .getClassLoader()
                .resources(resource)
                .map(file -> of(readToml(file)))
                .distinct() // a module can be on the class path twice
                .sorted(Comparator.comparing(LabDescription::name))
                .toList();
    }

    static JsonNode readToml(URL file) {
        try {
            return new TomlMapper().readTree(Resources.toString(file, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalStateException("cannot read " + file, e);
        }
    }

    private static LabDescription of(JsonNode lab) {
        return new LabDescription(
                lab.required("name").asString(),
                lab.required("handout").asString(),
                strings(lab.required("layers")).map(Layer::valueOf).toList(),
                lab.required("classSchedules").asLong(),
                lab);
    }

    /** The steps, in the order in which students do them. */
    public List<LabStep> steps() {
        // not created with the description, because the initialiser of LabStep reads ALL
        List<LabStep> steps = new ArrayList<>();
        List<String> previous = List.of();
        for (JsonNode step : table.required("steps")) {
            steps.add(stepOf(
                    table,
                    step,
                    step.has("buildsOn") ? strings(step.get("buildsOn")).toList() : previous));
            previous = List.of(step.get("name").asString());
        }
        return steps;
    }

    /** The rules about what is checked or reported, and not about how servers and clients come to agree. */
    public List<String> bookkeepingRules() {
        return strings(table.path("bookkeepingRules")).toList();
    }

    private static LabStep stepOf(JsonNode lab, JsonNode step, List<String> buildsOn) {
        String name = step.required("name").asString();

        return new LabStep(
                name,
                lab.get("name").asString(),
                (step.has("handout") ? step : lab).get("handout").asString() + "#"
                        + step.required("section").asString(),
                step.path("optional").asBoolean(),
                buildsOn,
                strings(step.path("needs")).toList(),
                Optional.ofNullable(step.get("extendsLayer")).map(layer -> Layer.valueOf(layer.asString())));
    }

    static Stream<String> strings(JsonNode array) {
        return Streams.stream(array).map(JsonNode::asString);
    }

    /** The lab with this name, if there is one. */
    public static Optional<LabDescription> find(String name) {
        return ALL.stream().filter(lab -> lab.name.equals(name)).findFirst();
    }

    /**
     * The lab with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static LabDescription named(String name) {
        return find(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        Text.format("course.no-such-lab", name, ALL.get(0).name, ALL.getLast().name)));
    }
}
