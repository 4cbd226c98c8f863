// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.collect.Maps;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.course.CourseFile;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Points;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.SolutionFiles;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.maven.StudentProject;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.run.TestSources;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.Start;
import io.multiraft.grader.submission.GivenSources;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The repository that students start with: skeletons, given code, handouts and the compiled grader. It contains only
 * the kinds of files that are listed here, so that no other files of this project get into it by accident.
 */
public final class StudentRepository {
    private static final String LAUNCHER = "lab";
    private static final String LIBRARIES = "grader/lib";

    /** Has the code of the repository's language, unless that is English. */
    private static final String LANGUAGE = "grader/language.txt";

    /** Exists if students get the {@linkplain Start#EMPTY empty start}. */
    private static final String EMPTY_START = "grader/empty-start.txt";

    /** A lab's README describes the skeleton in this section, which is its first. */
    private static final Pattern SKELETON_SECTION = Pattern.compile("(?s)\n## .*?(?=\n## )");

    private static final List<String> UNCHANGED_FILES =
            List.of("LICENSE", ".editorconfig", ".gitattributes", LAUNCHER, ".vscode/launch.json");
    private static final List<String> PAGES = List.of(
            "docs/programming-model.md",
            "docs/testing.md",
            "docs/failures.md",
            "docs/explore.md",
            "docs/hunts.md",
            "docs/book-map.md",
            "docs/multi-raft.md",
            "docs/simulation.md",
            "docs/glossary.md",
            "docs/grader.md",
            "docs/computers.md",
            "docs/running.md",
            "docs/client.md",
            "docs/examples/client/src/main/java/Example.java",
            "docs/other-languages.md",
            "docs/export.md",
            "docs/cluster-page.md",
            "docs/live.md");

    /** Students get those pictures of this folder that their handouts show. */
    private static final String HANDOUT_PICTURES = "docs/images/handouts/";

    /** Unlike the other screenshots, this one shows nothing of the reference. */
    private static final String FAILURE_PICTURE = "docs/images/failure-guide.png";

    /** Only for students who do lab 4: the walk-through needs the complete system. */
    private static final String WALKTHROUGH = "docs/walkthrough.md";

    /** The same holds for the experiments on scaling and their charts. */
    private static final List<String> SCALING = List.of(
            "docs/scaling.md",
            "docs/images/scale-uniform.svg",
            "docs/images/scale-skewed.svg",
            "docs/images/scale-shared.svg",
            "docs/images/scale-join.svg",
            "docs/images/scale-join-latency.svg");

    /** Lines of {@code .gitignore} that override a user's global Git settings, which may ignore all jars. */
    private static final String NEVER_IGNORED = "\n# needed to run ./lab\n!/grader/**\n!/reference/**\n";

    private final Path home;
    private final List<String> labs;
    private final Language language;
    private final Start start;
    private final Course course;
    private final StudentCourse studentCourse;
    private final SortedMap<String, byte[]> files = new TreeMap<>();

    /**
     * Creates the content of the repository.
     *
     * @param home root of the instructor's repository, which must contain the reference
     * @param labs names of the labs that students do
     * @param language language of the READMEs and of the skeletons; the handouts come in all
     * @param start what the students' packages contain
     */
    public StudentRepository(Path home, List<String> labs, Language language, Start start) {
        this.home = home;
        this.labs = labs;
        this.language = language;
        this.start = start;
        studentCourse = new StudentCourse(home, new TestCatalogue(home));
        course = studentCourse.catalogue().course();
        if (language != Language.ENGLISH) {
            add(LANGUAGE, language.code() + "\n");
        }
        if (start == Start.EMPTY) {
            add(EMPTY_START, "This repository was created with ./lab course new --empty.\n");
        }
        GraderProgram.files().forEach((name, content) -> files.put("grader/" + name, content));
        addCode();
        addToolFiles();
        addDocuments();
        addCourse();
        CourseFile.puzzleFiles(home).forEach(file -> copy(FileAccess.relativePath(home, file), text -> text));
        addTestKit();
    }

    /** The content for {@code labs}, with the language and the start with which {@code folder} was created. */
    public static StudentRepository like(Path folder, Path home, List<String> labs) {
        Start start = Files.exists(folder.resolve(EMPTY_START)) ? Start.EMPTY : Start.SKELETON;
        Path file = folder.resolve(LANGUAGE);
        Optional<Language> language = Files.exists(file) ? Language.named(TextFile.read(file)) : Optional.empty();
        return new StudentRepository(home, labs, language.orElse(Language.ENGLISH), start);
    }

    /** All files by their path in the repository. */
    SortedMap<String, byte[]> files() {
        return files;
    }

    /** Writes the repository to {@code folder}, which must not exist. */
    public void write(Path folder) {
        FileAccess.writeAll(folder, files);
        if (!folder.resolve(LAUNCHER).toFile().setExecutable(true, false)) {
            throw new IllegalStateException("cannot make " + folder.resolve(LAUNCHER) + " executable");
        }
    }

    private void addCode() {
        Map<String, Skeleton> skeletons = Maps.toMap(labs, lab -> start.of(home, lab));
        add(Skeleton.PUBLISHED, Json.toIndentedText(skeletons.values()));
        for (String lab : labs) {
            Skeleton skeleton = skeletons.get(lab);
            String module = skeleton.module() + "/";
            givenSources(home, skeleton.module()).forEach(file -> copy(file, text -> text));
            skeleton.in(language).files().forEach((name, text) -> add(module + name, text));
        }
        List<String> jars = files.subMap(LIBRARIES + "/", LIBRARIES + "0").keySet().stream()
                .map(jar -> jar.substring(LIBRARIES.length() + 1))
                .toList();
        files.putAll(StudentProject.withGrader(
                skeletons.values().stream().map(Skeleton::module).toList(), jars));
    }

    /** The given source files of a module, as paths in {@code repository}. */
    static List<String> givenSources(Path repository, String module) {
        return FileAccess.filesIn(repository.resolve(module).resolve("src/main")).stream()
                .map(file -> FileAccess.relativePath(repository, file))
                .filter(GivenSources::isGivenSource)
                .toList();
    }

    /** What students need to read the tests, and to write their own. */
    private void addTestKit() {
        new TestSources(home)
                .files()
                .forEach((name, file) -> add(TestSources.FOLDER + "/" + name, TextFile.read(file)));
    }

    private void addToolFiles() {
        UNCHANGED_FILES.forEach(file -> copy(file, text -> text));
        copy("lab.cmd", text -> text.replace("\n", "\r\n"));
        copy(".gitignore", text -> text + NEVER_IGNORED);
        copy(".vscode/tasks.json", this::withoutOtherSteps);
        for (Path file : FileAccess.filesIn(home.resolve(".run"))) {
            if (isForStudents(file.getFileName().toString())
                    && !SolutionFiles.isLeftover(file.getFileName().toString())) {
                copy(".run/" + file.getFileName(), text -> text);
            }
        }
    }

    private void addCourse() {
        if (course.hasFile()) {
            add(Course.PATH, studentCourse.courseFile());
        }
        if (Files.exists(home.resolve(Points.PROPERTIES))) {
            add(Points.PROPERTIES, studentCourse.pointsOfTests(Points.PROPERTIES));
        }
    }

    private String withoutOtherSteps(String tasks) {
        return tasks.lines()
                .filter(this::isForStudents)
                .collect(Collectors.joining("\n", "", "\n"))
                .replaceAll(",(\\s*])", "$1");
    }

    /** False if {@code text} names an IDE task "Grade STEP" for a step that these students do not have. */
    private boolean isForStudents(String text) {
        return LabStep.ALL.stream()
                .filter(step -> !labs.contains(step.lab()) || course.leavesOut(step.name()))
                .noneMatch(step -> text.contains("Grade " + step.name()));
    }

    private void addDocuments() {
        addPage(
                "README.md",
                readme("student-readme")
                        .replace("{beginning}", studentCourse.beginning().in(language))
                        .replace("{assignments}\n", studentCourse.readmeSection(language))
                        .replace("{labs}\n", labRows()));
        addPage("AGENTS.md", readme("for-assistants"));
        addPage("reference/README.md", readme("reference-readme"));
        for (String lab : labs) {
            String module = Skeleton.of(home, lab).module();
            String translation = module + "/README." + Language.CHINESE.tag() + ".md";
            String readme = module + "/README.md";
            addPage(readme, readmeOfLab(language == Language.ENGLISH ? readme : existing(translation, readme)));
            addPage(translation, readmeOfLab(existing(translation, readme)));
            LabDescription.named(lab).steps().forEach(step -> addPage(step.page(), read(step.page())));
        }
        PAGES.forEach(page -> addPage(page, read(page)));
        files.put(FAILURE_PICTURE, FileAccess.readBytes(home.resolve(FAILURE_PICTURE)));
        if (labs.contains(Layer.SHARD.lab())) {
            addPage(WALKTHROUGH, read(WALKTHROUGH));
            SCALING.forEach(file -> addPage(file, read(file)));
        }
        addTranslations();
        for (String page :
                files.keySet().stream().filter(name -> name.endsWith(".md")).toList()) {
            String text = textOf(page);
            StudentText.linkedFiles(page, text)
                    .filter(file -> file.startsWith(HANDOUT_PICTURES) && file.endsWith(".svg"))
                    .forEach(picture -> copy(picture, svg -> svg));
            add(page, StudentText.withoutDeadLinks(page, text, this::exists));
        }
    }

    private String readmeOfLab(String name) {
        return start == Start.EMPTY ? SKELETON_SECTION.matcher(read(name)).replaceFirst("") : read(name);
    }

    private String textOf(String name) {
        return new String(files.get(name), StandardCharsets.UTF_8);
    }

    private String readme(String name) {
        Text startText = Text.of(start == Start.EMPTY ? "skeleton.readme-empty" : "skeleton.readme");
        return FileAccess.resource(StudentRepository.class, name + language.suffix() + ".md")
                .replace("{start}", startText.in(language))
                .replace("{first}", course.assignments().get(0).name())
                .replace("{step}", studentCourse.firstStep().name());
    }

    /** The grader links to the pages in the language of each student, so the repository has both. */
    private void addTranslations() {
        List.copyOf(files.keySet()).stream()
                .filter(name -> name.startsWith("docs/"))
                .map(name -> "docs/zh/" + name.substring("docs/".length()))
                .filter(name -> Files.exists(home.resolve(name)))
                .forEach(name -> addPage(name, read(name)));
    }

    /** One row of a table for each lab that is not given, with the title of its handout. */
    private String labRows() {
        StringBuilder rows = new StringBuilder();
        for (String lab : labs) {
            if (course.gives(lab)) {
                continue;
            }
            String module = Skeleton.of(home, lab).module();
            String original = LabDescription.named(lab).handout();
            String handout = existing(Text.page(original).in(language), original);
            String title = read(handout).lines().findFirst().orElseThrow().replaceAll("^# | <a id=.*", "");
            rows.append("| [" + title + "](" + handout + ") | [" + module + "](" + module + "/README.md) |\n");
        }
        return rows.toString();
    }

    /** A lab that an instructor has added may have no translation. */
    private String existing(String translation, String original) {
        return Files.exists(home.resolve(translation)) ? translation : original;
    }

    private void addPage(String name, String text) {
        add(name, StudentText.withoutOmittedParts(text));
    }

    private boolean exists(String path) {
        return files.containsKey(path)
                || !files.subMap(path + "/", path + "0").isEmpty(); // '0' is the character after '/'
    }

    private void copy(String name, UnaryOperator<String> change) {
        add(name, change.apply(read(name)));
    }

    private void add(String name, String text) {
        files.put(name, text.getBytes(StandardCharsets.UTF_8));
    }

    private String read(String name) {
        return TextFile.read(home.resolve(name));
    }
}
