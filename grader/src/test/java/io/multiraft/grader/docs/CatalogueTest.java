// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import io.multiraft.grader.course.Hints;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.run.TestCatalogue;
import io.multiraft.grader.text.Catalogue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sentences for students are in the catalogue and nowhere else, and no code depends on their words. */
class CatalogueTest {
    /** Code whose output only instructors and maintainers read, and GraderBuild, which runs before there is a jar. */
    private static final Pattern NOT_FOR_STUDENTS = Pattern.compile(".*/grader/("
            + "(skeleton|live|bench|mutants(/generated)?|publish|classroom/(roster|similarity|download))/\\w+"
            + "|classroom/(cli/|table/)?(?!SubmissionResult|LabGrade)\\w+"
            + "|classroom/export/Classroom50Result|submission/(DownloadArchive|Submission)"
            + "|cli/(Course\\w*|Live\\w*|MutantsCommand|RebasePatchesCommand|Main)"
            + "|options/Part|launcher/GraderBuild)\\.java");

    /** Where an IllegalArgumentException means that the author of a test has misused the kit. */
    private static final Pattern TEST_KIT = Pattern.compile(".*/grader/(engine/(simulator|kit|text)|lab\\d)/src/.*");

    private static final Pattern BUG =
            Pattern.compile("IllegalStateException|AssertionError|UnsupportedOperationException");
    private static final Pattern WORDS = Pattern.compile("(?<![\\w:=.$-])[A-Za-z][a-z]+ [a-z]{2,}(?![\\w=(])");

    /** The message of a reply or of a client's result is not ours: the code under test has written it. */
    private static final Pattern TYPE_OF_REPLY = Pattern.compile("\\w*Reply|(\\w+\\.)?(Refused|TooLarge|GaveUp)");

    private static final Pattern EXAMINES_WORDS = Pattern.compile(
            "(?s).*\\b((?<![rR]eply\\.)getMessage\\(\\)|message\\(\\)|Text\\.format\\(.*\\)|(facts|text)(\\(\\))?\\.toString\\(\\))"
                    + "\\.(contains|startsWith|endsWith|matches|indexOf|equals)");

    private static final Map<String, Catalogue.Entry> CATALOGUE = GraderSources.catalogue();
    private static Scanner grader;

    private static final class Scanner extends TreeScanner<Void, Boolean> {
        final List<String> sentences = new ArrayList<>();
        final List<String> examinedWords = new ArrayList<>();
        final List<String> wrongUses = new ArrayList<>();
        final Set<String> strings = new HashSet<>();
        private final Map<String, String> declaredTypes = new HashMap<>();
        private String file;

        Scanner(List<Path> files) throws IOException {
            GraderSources.parse(files, unit -> {
                file = unit.getSourceFile().toUri().getPath();
                declaredTypes.clear();
                scan(unit, NOT_FOR_STUDENTS.matcher(file).matches());
            });
        }

        private String at(Object what) {
            return file.replaceAll(".*/", "") + ": " + what;
        }

        @Override
        public Void visitNewClass(NewClassTree creation, Boolean mayHaveWords) {
            String type = creation.getIdentifier().toString();
            return super.visitNewClass(
                    creation,
                    mayHaveWords
                            || BUG.matcher(type).matches()
                            || (type.equals("IllegalArgumentException")
                                    && TEST_KIT.matcher(file).matches()));
        }

        @Override
        public Void visitLiteral(LiteralTree literal, Boolean mayHaveWords) {
            if (literal.getValue() instanceof String string) {
                strings.add(string);
                if (!mayHaveWords && WORDS.matcher(string).find()) {
                    sentences.add(at('"' + string.strip().lines().findFirst().orElseThrow() + '"'));
                }
            }
            return null;
        }

        @Override
        public Void visitMethodInvocation(MethodInvocationTree call, Boolean mayHaveWords) {
            String method = call.getMethodSelect().toString();
            if (method.equals("Text.of") || method.equals("Text.format")) {
                literalsOf(call.getArguments().get(0))
                        .filter(key ->
                                !Catalogue.accepts(key, call.getArguments().size() - 1))
                        .forEach(key -> wrongUses.add(at(key)));
            } else if (method.endsWith(".has") && call.getArguments().size() == 1) {
                literalsOf(call.getArguments().get(0))
                        .filter(key -> key.contains(".") && Catalogue.find(key).isEmpty())
                        .forEach(key -> wrongUses.add(at(key)));
            } else if (method.equals("List.of") || method.equals("Set.of")) {
                List<String> items = call.getArguments().stream()
                        .flatMap(Scanner::literalsOf)
                        .toList();
                if (items.stream().anyMatch(item -> item.contains(".") && CATALOGUE.containsKey(item))) {
                    items.stream().filter(key -> !CATALOGUE.containsKey(key)).forEach(key -> wrongUses.add(at(key)));
                }
            } else if (EXAMINES_WORDS.matcher(method).matches() && !isCalledOnReply(method)) {
                examinedWords.add(at(call));
            }
            return super.visitMethodInvocation(call, mayHaveWords || method.equals("Pattern.compile"));
        }

        @Override
        public Void visitVariable(VariableTree variable, Boolean mayHaveWords) {
            declaredTypes.put(variable.getName().toString(), String.valueOf(variable.getType()));
            return super.visitVariable(variable, mayHaveWords);
        }

        private boolean isCalledOnReply(String method) {
            String receiver = method.substring(0, method.indexOf('.'));
            return TYPE_OF_REPLY
                    .matcher(declaredTypes.getOrDefault(receiver, ""))
                    .matches();
        }

        private static Stream<String> literalsOf(ExpressionTree key) {
            if (key instanceof ConditionalExpressionTree choice) {
                return Stream.concat(literalsOf(choice.getTrueExpression()), literalsOf(choice.getFalseExpression()));
            }
            return key instanceof LiteralTree literal ? Stream.of(String.valueOf(literal.getValue())) : Stream.empty();
        }
    }

    @BeforeAll
    static void scanTheGrader() throws IOException {
        grader = new Scanner(GraderSources.files("java/(?!io/multiraft/grader/tests/(own|hidden)/).*\\.java"));
    }

    @Test
    void noSentenceForStudentsIsALiteral() {
        List<String> data = FileAccess.resource(CatalogueTest.class, "not-sentences.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
        assertThat(new TreeSet<>(grader.sentences))
                .as("move each sentence to the catalogue and use Text.of; list other strings in not-sentences.txt")
                .containsExactlyInAnyOrderElementsOf(data);
    }

    @Test
    void noCodeExaminesTheWordsOfAMessage() {
        assertThat(grader.examinedWords)
                .as("messages are translated, so test their keys with Text.has; to examine a student's message,"
                        + " declare a variable with the type of the reply")
                .isEmpty();
    }

    @Test
    void eachMessageExistsAndGetsAValueForEachParameter() {
        assertThat(grader.wrongUses)
                .as("add each key to the catalogue, and pass one value for each of its parameters")
                .isEmpty();
    }

    @Test
    void theseMistakesAreFound(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("Example.java");
        FileAccess.write(file, """
                class Example {
                    boolean namesBucket(ConfigResult result) {
                        return result instanceof ConfigResult.Refused refused && refused.message().contains("77");
                    }
                    Object run(Exception e) {
                        return e.getMessage().contains("voted") ? e + " has voted" : Text.of("text.verbatim", 1, 2);
                    }
                }""");
        Scanner example = new Scanner(List.of(file));
        assertThat(List.of(example.sentences, example.examinedWords, example.wrongUses))
                .allMatch(found -> found.size() == 1);
    }

    @Test
    void aWrongKeyInAListOfKeysIsFound(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("Example.java");
        FileAccess.write(file, "class Example { Object keys = List.of(\"run.too-slow\", \"run.too-fast\"); }");

        assertThat(new Scanner(List.of(file)).wrongUses).containsExactly("Example.java: run.too-fast");
    }

    @Test
    void eachMessageIsUsed() {
        List<String> prefixes = grader.strings.stream()
                .filter(string -> string.matches("[\\w-]+\\.([\\w.-]*[.-])?"))
                .toList();
        Set<String> titles = new HashSet<>();
        LabStep.ALL.forEach(step -> titles.add(step.lab() + ".step." + step.name()));
        LabStep.ALL.forEach(step ->
                LabTask.of(step.name()).forEach(task -> titles.add(task.title().key())));
        LabStep.ALL.forEach(step -> Hints.notesAboutBook(step.lab()).forEach(note -> titles.add(note.id())));
        new TestCatalogue().allWithChecks().forEach(test -> titles.add(test.lab() + ".test." + test.name()));
        assertThat(CATALOGUE.keySet().stream()
                        .filter(key -> !key.startsWith("hints")) // see HintsTest
                        .filter(key -> !key.matches("lab\\d\\.rule\\..*")) // see RulesTest
                        .filter(key -> !key.startsWith("todo.")) // see TranslatedMessagesTest
                        .filter(key -> !key.equals("run.passes-on-reference")) // stored reports have it
                        .filter(key -> !grader.strings.contains(key)
                                && !titles.contains(key)
                                && prefixes.stream().noneMatch(key::startsWith)))
                .as("no code uses these entries; delete them in both languages")
                .isEmpty();
    }

    @Test
    void eachMessageNamesOnlyItsParameters() {
        CATALOGUE.forEach((key, entry) -> {
            assertThat(Catalogue.find(key))
                    .as("%s must be in the file of its area", key)
                    .isPresent();
            assertThat(entry.parameters()).as(key).doesNotHaveDuplicates();
            assertThat(Catalogue.PLACEHOLDER.matcher(entry.pattern()).results().map(found -> found.group(1)))
                    .as(key)
                    .allMatch(entry.parameters()::contains);
        });
    }
}
