// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimap;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules for dependencies between packages that the Maven modules do not enforce. */
class ArchitectureTest {
    private static final String EXTRAS = "bench|client|clusterpage|instructor|system";
    private static final JavaClasses EVERYTHING = importEverything();

    private static JavaClasses importEverything() {
        // The rules need only the names of the libraries' classes.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/"))
                .importPackages("io.multiraft");
    }

    @Test
    void classesAreImported() {
        assertThat(EVERYTHING.stream().map(type -> type.getPackageName()).distinct())
                .contains(
                        "io.multiraft.node",
                        "io.multiraft.storage",
                        "io.multiraft.raft",
                        "io.multiraft.solutions.lab1",
                        "io.multiraft.grader.sim");
    }

    @Test
    void onlyThePackageOfTheFixturesSpansSeveralModules() {
        Multimap<String, String> modules = HashMultimap.create();
        for (JavaClass type : EVERYTHING) {
            String location = type.getSource().orElseThrow().getUri().toString();
            if (type.getPackageName().startsWith("io.multiraft.grader.")) {
                modules.put(type.getPackageName(), location.substring(0, location.lastIndexOf("io/multiraft/")));
            }
        }
        assertThat(modules.keySet().stream().filter(name -> modules.get(name).size() > 1))
                .containsOnly("io.multiraft.grader.tests");
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.multiraft.(**)").should().beFreeOfCycles().check(EVERYTHING);
    }

    @Test
    void studentVisibleCodeDoesNotDependOnTheGraderOrTheSolutions() {
        ArchRule rule = noClasses()
                .that()
                .resideOutsideOfPackages("io.multiraft.grader..", "io.multiraft.solutions..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.multiraft.grader..", "io.multiraft.solutions..");
        rule.check(EVERYTHING);
    }

    @Test
    void theGraderDoesNotDependOnAnyImplementation() {
        noClasses()
                .that()
                .resideInAPackage("io.multiraft.grader..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.multiraft.solutions..",
                        "io.multiraft.lab1..",
                        "io.multiraft.lab2..",
                        "io.multiraft.lab3..",
                        "io.multiraft.lab4..")
                .check(EVERYTHING);
    }

    @Test
    void implementationsOfDifferentLabsAreIndependent() {
        for (String lab : List.of("lab1", "lab2", "lab3", "lab4")) {
            String[] others = Stream.of("lab1", "lab2", "lab3", "lab4")
                    .filter(other -> !other.equals(lab))
                    .flatMap(other ->
                            Stream.of("io.multiraft." + other + "..", "io.multiraft.solutions." + other + ".."))
                    .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAnyPackage("io.multiraft." + lab + "..", "io.multiraft.solutions." + lab + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(others)
                    .allowEmptyShould(true)
                    .check(EVERYTHING);
        }
    }

    @Test
    void theFrameworkOfLab1DoesNotDependOnLaterLabs() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.multiraft.node..", "io.multiraft.storage..", "io.multiraft.raft..", "io.multiraft.host..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.multiraft.service..", "io.multiraft.kv..", "io.multiraft.config..", "io.multiraft.shard..")
                .check(EVERYTHING);
    }

    /** {@code .ci/release} does not repeat the mutants after a change of these modules. */
    @Test
    void mutantsAreGradedWithoutTheModulesOfOtherCommands() {
        assertThat(usedBy(
                        Stream.of(EVERYTHING.get("io.multiraft.grader.cli.MutantsCommand")),
                        EXTRAS + "|explore|submission"))
                .isEmpty();
    }

    @Test
    void submissionsAreReadWithoutTheModulesThatPlayPuzzles() {
        List<JavaClass> readers =
                EVERYTHING.stream().filter(type -> isIn("submission", type)).toList();
        assertThat(readers).isNotEmpty();
        assertThat(usedBy(readers.stream(), "explore|mutants|lab4(?!-shardkv)")).isEmpty();
    }

    @Test
    void theCoreNeedsNoExtra() {
        Set<String> commandsOfExtras = Set.of(
                "Lab",
                "TrainingRun",
                "ClusterCommand",
                "ClusterUpCommand",
                "LiveCommand",
                "LiveRunner",
                "CourseCommand",
                "CourseNewCommand",
                "CourseUpdateCommand",
                "CheckCommand");
        Stream<JavaClass> core = EVERYTHING.stream()
                .filter(type -> !isIn(EXTRAS, type))
                .filter(type ->
                        !commandsOfExtras.contains(type.getName().replaceAll("^io.multiraft.grader.cli.|\\$.*", "")));
        assertThat(usedBy(core, EXTRAS)).isEmpty();
        assertThat(usedBy(Stream.of(EVERYTHING.get("io.multiraft.grader.cli.Lab")), EXTRAS))
                .isNotEmpty();
    }

    /** The dependencies of {@code users} on classes in the modules whose names match {@code modules}. */
    private static Stream<String> usedBy(Stream<JavaClass> users, String modules) {
        return users.flatMap(user -> user.getDirectDependenciesFromSelf().stream())
                .filter(dependency -> isIn(modules, dependency.getTargetClass()))
                .map(dependency -> dependency.getDescription());
    }

    private static boolean isIn(String modules, JavaClass type) {
        String location = ".*/(grader/(\\w+/)?|lib/(grader-)?)(" + modules + ")[/-].*";
        return type.getSource().stream()
                .anyMatch(source -> source.getUri().toString().matches(location));
    }

    /** The system's clock goes on while a grading is suspended, so a limit must use {@code RunningTime}. */
    @Test
    void noLimitOfAGradingUsesTheClockOfTheSystem() {
        String usesClock = "java.lang.System.(nanoTime|currentTimeMillis)\\(.*|.*Stopwatch.create.*"
                + "|.*CompletableFuture.delayedExecutor.*|(java|com.google)\\..*\\(.*long, java.util.concurrent.TimeUnit\\)";
        assertThat(EVERYTHING.stream()
                        .filter(
                                type -> type.getPackageName()
                                        .matches(
                                                "io.multiraft.grader.(classroom.*|submission|run|isolation|load|hunt.search|puzzle|grading)"))
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .filter(call -> call.getTarget().getFullName().matches(usesClock))
                        .map(call -> call.getOriginOwner().getSimpleName() + " " + call.getName()))
                .as("these show progress, count their waits, or clean up")
                .containsOnly(
                        "ClassGrading nanoTime",
                        "ProgressLine nanoTime",
                        "SubmissionProcess waitFor",
                        "Sandbox joinUninterruptibly");
    }

    @Test
    void theSimulatorDependsOnlyOnNodesAndStorage() {
        classes()
                .that()
                .resideInAPackage("io.multiraft.grader.sim..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.multiraft.grader.sim..",
                        "io.multiraft.grader.text..",
                        "io.multiraft.node..",
                        "io.multiraft.storage..",
                        "java..",
                        "io.grpc..",
                        "com.google.protobuf..",
                        "com.fasterxml.jackson..",
                        "tools.jackson..")
                .check(EVERYTHING);
    }
}
