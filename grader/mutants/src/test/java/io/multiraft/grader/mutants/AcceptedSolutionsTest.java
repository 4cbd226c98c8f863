// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.BytecodeScanner;
import io.multiraft.grader.load.BytecodeScanner.Findings;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.mutants.PatchRepository.Entry;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.grader.testing.SampleFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link BytecodeScanner} finds nothing in the skeletons, the reference and its variants. None of them is run. */
class AcceptedSolutionsTest {
    private static final Path HOME = PatchFixture.home();
    private static final Findings NO_FINDINGS = new Findings(List.of(), List.of(), List.of());

    private final LayerCompiler compiler = new LayerCompiler(HOME);

    @TempDir
    private Path folder;

    private CompiledPackage compile(String implementation, Layer layer) {
        return compiler.compile(ImplementationChoice.all(implementation), layer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mine", "reference"})
    void skeletonsAndReferenceAreAccepted(String implementation) {
        for (Layer layer : Layer.values()) {
            assertThat(BytecodeScanner.scan(compile(implementation, layer)))
                    .as(layer + " layer")
                    .isEqualTo(NO_FINDINGS);
        }
    }

    @Test
    @Tag("release")
    void variantsAreAccepted() throws Exception {
        PatchedReference reference = new PatchedReference(HOME);
        for (Entry entry : PatchRepository.variants(HOME).all()) {
            PatchFile patch = PatchFile.read(entry.file(), PatchFile.Kind.VARIANT);
            for (CompiledPackage patched : compile(entry, reference.changedFiles(patch, entry.lab()))) {
                assertThat(BytecodeScanner.scan(patched)).as(entry.id()).isEqualTo(NO_FINDINGS);
            }
        }
    }

    /** Compiles only the changed files; the result also contains the classes of the unchanged ones. */
    private List<CompiledPackage> compile(Entry entry, Map<Path, String> changedFiles) throws IOException {
        Path classes = folder.resolve(entry.lab() + "-" + entry.id());
        List<CompiledPackage> packages = new ArrayList<>();
        for (Layer layer : LabDescription.named(entry.lab()).layers()) {
            CompiledPackage original = compile("reference", layer);
            Map<String, byte[]> files = SampleFiles.filesIn(Path.of(original.folder()));
            FileAccess.writeAll(classes, Maps.filterKeys(files, name -> !Files.exists(classes.resolve(name))));
            packages.add(new CompiledPackage(classes.toString(), original.packageName()));
        }
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-nowarn",
                "-d",
                classes.toString(),
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path")));
        for (Map.Entry<Path, String> file : changedFiles.entrySet()) {
            Path source = Files.createDirectories(classes.resolve("sources"))
                    .resolve(file.getKey().getFileName().toString());
            arguments.add(Files.writeString(source, file.getValue()).toString());
        }
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new));
        assertThat(exitCode).as(entry.id()).isZero();
        return packages.stream().distinct().toList();
    }
}
