// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.testing.Releases;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** japicmp compares today's Java signatures with those in the {@code api.jar} of each release. */
@Tag("ci")
class PublicApiTest {
    /** Its names live on in the stubs of {@link EarlierApi}, and only for the code of nodes. */
    private static final String FIRST_RELEASE = "ebe42e8";

    @TempDir
    static Path folder;

    private static SortedMap<String, byte[]> classesOfToday;

    @BeforeAll
    static void collectTheClassesOfToday() throws IOException {
        classesOfToday = ApiJar.allClasses();
    }

    static List<String> laterReleases() throws IOException {
        return Releases.all().stream()
                .filter(release -> !release.equals(FIRST_RELEASE))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("laterReleases")
    void codeThatWasWrittenAgainstAReleaseStillCompilesAndLinks(String release) throws IOException {
        assertThat(incompatibleChanges(release, classesOfToday)).isEmpty();
    }

    @Test
    void theStubsHaveEverythingThatNodesOfTheFirstReleaseCouldUse() throws IOException {
        Path stubs = folder.resolve("stubs");
        EarlierApi.all().stream()
                .filter(api -> api.release().equals(FIRST_RELEASE))
                .findFirst()
                .orElseThrow()
                .writeStubs(LayerCompiler.frameworkClassPath(), stubs);
        SortedMap<String, byte[]> classes = new TreeMap<>(classesOfToday);
        FileAccess.filesIn(stubs)
                .forEach(file -> classes.put(
                        FileAccess.relativePath(stubs, file).replace(".class", ""), FileAccess.readBytes(file)));
        assertThat(incompatibleChanges(FIRST_RELEASE, classes)).isEmpty();
    }

    @Test
    void aMissingTypeIsFound() throws IOException {
        SortedMap<String, byte[]> classes = new TreeMap<>(classesOfToday);
        classes.remove("io/multiraft/storage/Keys");
        assertThat(incompatibleChanges("15bfc1c8", classes)).contains("io.multiraft.storage.Keys: CLASS_REMOVED");
    }

    private static List<String> incompatibleChanges(String release, SortedMap<String, byte[]> classes)
            throws IOException {
        Path released = Releases.file(release, "api.jar");
        // japicmp would spend most of its time on the classes that no type of the release leads to
        Set<String> reachable =
                ApiJar.signaturesOf(ApiJar.namesIn(released), classes).keySet();
        Path today = ApiJar.write(
                Maps.filterKeys(classes, reachable::contains), Files.createTempFile(folder, "today", ".jar"));
        List<String> changes = new ArrayList<>();
        for (JApiClass type : new JarArchiveComparator(new JarArchiveComparatorOptions())
                .compare(new JApiCmpArchive(released.toFile(), release), new JApiCmpArchive(today.toFile(), "today"))) {
            if (type.getOldClass().isPresent()) {
                String name = type.getFullyQualifiedName();
                add(changes, name, type);
                add(changes, name, type.getSuperclass());
                type.getInterfaces().forEach(each -> add(changes, name + " " + each.getFullyQualifiedName(), each));
                type.getConstructors().forEach(each -> add(changes, name + " constructor", each));
                type.getMethods().stream()
                        .filter(each -> !isNewElementWithDefault(each))
                        .forEach(each -> add(changes, name + "." + each.getName(), each));
                type.getFields().forEach(each -> add(changes, name + "." + each.getName(), each));
            }
        }
        return changes;
    }

    /** japicmp takes such an element of an annotation for an abstract method. */
    private static boolean isNewElementWithDefault(JApiMethod method) {
        return method.getOldMethod().isEmpty()
                && method.getNewMethod().orElseThrow().getMethodInfo2().getAttribute("AnnotationDefault") != null;
    }

    private static void add(List<String> changes, String name, JApiCompatibility element) {
        for (JApiCompatibilityChange change : element.getCompatibilityChanges()) {
            boolean isNewFieldOfMessage = // only generated code implements these interfaces
                    name.contains("OrBuilder.")
                            && change.getType() == JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE;
            if (!isNewFieldOfMessage && !(change.isBinaryCompatible() && change.isSourceCompatible())) {
                changes.add(name + ": " + change.getType());
            }
        }
    }
}
