// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.testing.PatchFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A whole solution of a lab from {@code grader/LAB/src/test/designs}, which shares no code with the reference. It is
 * graded in this process, on the reference of the earlier labs.
 *
 * @param sources the text of each file, by its name
 */
public record Design(String lab, Map<String, String> sources) {
    /** Reads a design of lab 4, such as {@code push} or {@code outbox}. */
    public static Design named(String name) {
        return of("lab4", name);
    }

    public static Design of(String lab, String name) {
        Path folder = PatchFixture.home().resolve("grader/" + lab + "/src/test/designs/" + name);
        Map<String, String> sources = new TreeMap<>();
        FileAccess.list(folder).forEach(file -> sources.put(file.getFileName().toString(), FileAccess.read(file)));
        return new Design(lab, sources);
    }

    /** A copy in which {@code replacement} takes the place of {@code text}, which occurs once in the class {@code type}. */
    public Design with(String type, String text, String replacement) {
        String file = type + ".java";
        assertThat(sources.get(file)).as(file).containsOnlyOnce(text);
        Map<String, String> edited = new TreeMap<>(sources);
        edited.put(file, sources.get(file).replace(text, replacement));
        return new Design(lab, edited);
    }

    /** Writes the design into the student's repository {@code home}, which must have no other code of that lab. */
    public void writeTo(Path home) {
        Path folder = SourceTree.ofStudent(home, Layer.firstOf(lab)).folder();
        sources.forEach((name, text) -> FileAccess.write(folder.resolve(name), text));
    }

    /** Compiles the design in the empty folder {@code home}. */
    public Compiled compileIn(Path home) {
        writeTo(home);
        CompiledLayers classes = RunFixture.onReference(home, Layer.firstOf(lab), Layer.usedBy(lab));
        return new Compiled(classes);
    }

    /** A design that is ready to be graded. */
    public record Compiled(CompiledLayers classes, TestRunner runner) {
        Compiled(CompiledLayers classes) {
            this(classes, new TestRunner(new Implementations(classes)));
        }

        /** Executes the first runs of a test, as {@code grade --seed} chooses them. */
        public RunOutcome run(String testName, long seed, int maxRuns) {
            return runner.execute(RunFixture.runsOf(RunFixture.test(testName).limitedTo(maxRuns), classes, seed));
        }

        /** The tests of a lab or step that do not pass, each with its name, the property and the message. */
        public List<String> failures(String target, long seed, int maxRuns) {
            List<String> failures = new ArrayList<>();
            for (TestCase test : RunFixture.CATALOGUE.select(List.of(target))) {
                RunOutcome outcome = run(test.name(), seed, maxRuns);
                if (!outcome.hasPassed()) {
                    failures.add(test.name() + " " + outcome.property() + ": " + outcome.message());
                }
            }
            return failures;
        }
    }
}
