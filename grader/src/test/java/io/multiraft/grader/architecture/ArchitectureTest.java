// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.TreeMultimap;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaEnumConstant;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.multiraft.grader.docs.GraderSources;
import io.multiraft.grader.text.Trait;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules for dependencies between packages, and between the groups of modules. */
class ArchitectureTest {
    private static final String OUTSIDE = "outside of the folder grader";
    private static final Pattern MODULE = Pattern.compile(
            "/lib/(?:grader-)?(?<jar>[^/]+)-[\\d.]+\\.jar!|/(?<folder>[^/]+)/target/(?:classes/|[^/]+\\.jar!)");
    private static final Map<String, String> GROUPS = groupsByModule();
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

    /** {@code grader/README.md} draws these arrows. */
    @Test
    void eachGroupOfModulesUsesOnlyTheGroupsBelowIt() {
        Multimap<String, String> arrows = TreeMultimap.create();
        for (JavaClass user : EVERYTHING) {
            arrows.putAll(
                    groupOf(user), usedBy(user).map(ArchitectureTest::groupOf).toList());
        }
        arrows.entries()
                .removeIf(arrow -> arrow.getValue().equals(arrow.getKey())
                        || arrow.getValue().equals(OUTSIDE));

        assertThat(arrows.asMap())
                .isEqualTo(Map.of(
                        "engine", Set.of("servers"),
                        "labs", Set.of("engine", "servers"),
                        "cluster", Set.of("engine", "servers"),
                        "exercises", Set.of("labs", "engine"),
                        "course", Set.of("exercises", "engine"),
                        "command line", Set.of("course", "exercises", "cluster", "engine", "servers")));
    }

    /** {@code .ci/release} does not repeat the mutants after a change of other modules. */
    @Test
    void mutantsAreGradedWithoutTheModulesOfOtherCommands() {
        assertThat(usedBy(EVERYTHING.get("io.multiraft.grader.cli.MutantsCommand"))
                        .map(ArchitectureTest::groupOf))
                .isSubsetOf("command line", "engine", OUTSIDE);
        assertThat(modulesUsedBy(type -> Set.of("engine", "labs").contains(groupOf(type))))
                .contains("host")
                .doesNotContain("client");
    }

    @Test
    void submissionsAreReadWithoutTheCodeThatPlaysPuzzles() {
        noClasses()
                .that()
                .resideInAPackage("io.multiraft.grader.submission")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.multiraft.grader.explore..")
                .check(EVERYTHING);
        assertThat(modulesUsedBy(type -> moduleOf(type).equals("submission"))).doesNotContain("mutants", "lab4");
    }

    @Test
    void aCourseIsGradedWithoutThePageOfExplore() {
        assertThat(modulesUsedBy(type -> groupOf(type).equals("course")))
                .contains("player")
                .doesNotContain("explore");
    }

    private static Set<String> modulesUsedBy(Predicate<JavaClass> users) {
        return EVERYTHING.stream()
                .filter(users)
                .flatMap(ArchitectureTest::usedBy)
                .map(ArchitectureTest::moduleOf)
                .collect(Collectors.toSet());
    }

    /** The classes of this project that {@code user} uses. */
    private static Stream<JavaClass> usedBy(JavaClass user) {
        return user.getDirectDependenciesFromSelf().stream()
                .map(Dependency::getTargetClass)
                .filter(type -> type.getSource().isPresent());
    }

    private static String groupOf(JavaClass type) {
        return GROUPS.getOrDefault(moduleOf(type), OUTSIDE);
    }

    /** The name of the module's folder. Its classes are in its own output folder, or in a jar beside the grader. */
    private static String moduleOf(JavaClass type) {
        Matcher location =
                MODULE.matcher(type.getSource().orElseThrow().getUri().toString());
        assertThat(location.find()).as(type.getName()).isTrue();
        return Objects.requireNonNullElse(location.group("jar"), location.group("folder"));
    }

    private static Map<String, String> groupsByModule() {
        return GraderSources.allModules().stream()
                .collect(Collectors.toMap(module -> module.getFileName().toString(), ArchitectureTest::groupOfModule));
    }

    private static String groupOfModule(Path module) {
        Path grader = GraderSources.HOME.resolve("grader");
        if (module.equals(grader)) {
            return "command line";
        }
        return module.getParent().equals(grader)
                ? "labs"
                : module.getParent().getFileName().toString();
    }

    /** A decision asks for a {@link Trait}, which the message declares where it is defined. */
    @Test
    void noDecisionReadsTheKeyOfAMessage() {
        String readsKey = "io.multiraft.grader.text.Text.(key\\(\\)|(has|sentenceWith)\\(java.lang.String\\))";
        assertThat(EVERYTHING.stream()
                        .filter(type -> !type.getPackageName().equals("io.multiraft.grader.text"))
                        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                        .filter(access -> access.getTarget().getFullName().matches(readsKey))
                        .map(access -> access.getOriginOwner().getSimpleName()))
                .as(
                        "these look up an entry, compare two messages, or give a finding its kind, by which the tables of hints and hunts select it")
                .containsOnly(
                        "ActionKind",
                        "Cases",
                        "Evidence",
                        "ExperimentFailure",
                        "Failure",
                        "FailureText",
                        "Finding",
                        "FirstMistake",
                        "Folding",
                        "Hint",
                        "RuleChoices",
                        "ScriptStory",
                        "TestExecution");
    }

    @Test
    void theCatalogueDeclaresEachTraitAndNoOther() {
        List<String> traits = EVERYTHING.get(Trait.class).getAllSubclasses().stream()
                .flatMap(type -> type.getEnumConstants().stream())
                .map(JavaEnumConstant::name)
                .toList();

        assertThat(traits).doesNotHaveDuplicates();
        assertThat(GraderSources.catalogue().values().stream().flatMap(entry -> entry.traits().stream()))
                .hasSameElementsAs(traits);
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
