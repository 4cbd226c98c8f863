// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import io.multiraft.grader.load.JavaTokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stage is the reference up to some step. It compiles, and its finished methods show nothing of later steps. */
class StagesTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final Map<String, Skeleton> STAGES = new HashMap<>();
    private static final Pattern STEP = Pattern.compile("// (?:region |before )?(\\d[A-Z])");

    /** Students call these methods before they write them; until then, the skeleton's body stands in. */
    private static final Set<String> CALLED_EARLY = Set.of(
            "RaftNode.acceptEntries",
            "RaftNode.handleAppendEntriesReply",
            "Replica.execute",
            "ConfigHistory.find",
            "ConfigHistory.add",
            "ConfigHistory.checkBucketCount",
            "ShardKv.versionToQuery",
            "GroupState.accepts",
            "BucketMetadata.afterOwnerChange",
            "GroupState.serves",
            "GroupState.install",
            "GroupState.deleteFrozenCopy",
            "GroupState.confirmDeletion");

    @ParameterizedTest
    @CsvSource({
        "lab1, 1B, persistent\\.",
        "lab1, 1C, (?i)snapshot",
        "lab1, 1D, optional\\.|electionTimeout\\b|isRemoved|retainAll|\\b1[EFG]\\b|(?i:prevote|transfer|voters)",
        "lab1, 1E, (?i)transfer",
        "lab1, 1F, membership|isRemoved|retainAll",
        "lab1, 1G, pendingReads\\(\\)|confirmLeadership",
        "lab2, 2B, (?i)compact|snapshot",
        "lab2, 2C, Reads?\\(",
        "lab4, 4A, Pull|FROZEN",
        "lab4, 4B, isAtLimit|inRoundRobinOrder",
        "lab4, 4C, pendingDeletions|scheduleDeletion"
    })
    void finishedCodeLacksTheWordsOfLaterSteps(String lab, String lastStepWithout, String words) {
        Multiset<String> given = lines("", lab);
        Pattern pattern = Pattern.compile(words);
        assertThat(Multisets.difference(lines("4D", lab), given)).anyMatch(pattern.asPredicate());
        steps(lab)
                .filter(step -> step.compareTo(lastStepWithout) <= 0)
                .forEach(step -> assertThat(Multisets.difference(lines(step, lab), given))
                        .filteredOn(pattern.asPredicate())
                        .as("--up-to " + step)
                        .isEmpty());
    }

    @Test
    void everyStageCompilesAndFinishedMethodsCallNoUnfinishedOnes() throws IOException {
        List<JavaFileObject> sources = Skeleton.labs(HOME).stream()
                .flatMap(lab -> steps(lab).flatMap(step -> sources(step, lab)))
                .toList();
        DiagnosticCollector<JavaFileObject> errors = new DiagnosticCollector<>();
        JavacTask compiler = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, errors, List.of("-proc:none", "-nowarn"), null, sources);
        Iterable<? extends CompilationUnitTree> units = compiler.parse();
        compiler.analyze();
        assertThat(errors.getDiagnostics()).isEmpty();

        Uses uses = new Uses(Trees.instance(compiler));
        for (CompilationUnitTree unit : units) {
            uses.scan(
                    new TreePath(unit),
                    unit.getSourceFile().getCharContent(true).toString());
        }
        assertThat(uses.unfinished.stream()
                        .filter(uses.byFinishedMethods::contains)
                        .map(method -> method.getEnclosingElement().getSimpleName() + "." + method.getSimpleName()))
                .as("mark a call that a later step adds, for example with // 1C")
                .hasSameElementsAs(CALLED_EARLY);
    }

    /** So the tests that grade the reference also cover these stages. */
    @ParameterizedTest
    @CsvSource({"lab1, 2D", "lab2, 2D", "lab3, 3C", "lab4, 4G"})
    void theLastStageHasTheCodeOfTheReference(String lab, String step) {
        assertThat(files(step, lab).values().stream().map(StagesTest::code))
                .containsExactlyInAnyOrderElementsOf(Skeleton.referenceFiles(HOME, lab).stream()
                        .map(file -> code(file.source().replace("multiraft.solutions.", "multiraft.")))
                        .toList());
    }

    private static List<String> code(String source) {
        return JavaTokens.of(source.replaceAll("(?m)^import .*", "")).stream()
                .filter(token -> !token.isComment())
                .map(JavaTokens.Token::text)
                .toList();
    }

    /** The steps that change the package of {@code lab}. */
    private static Stream<String> steps(String lab) {
        return Skeleton.referenceFiles(HOME, lab).stream()
                .flatMap(file -> STEP.matcher(file.source()).results())
                .map(marker -> marker.group(1))
                .distinct();
    }

    private static Map<String, String> files(String step, String lab) {
        return STAGES.computeIfAbsent(lab + step, key -> Skeleton.upTo(step, HOME, lab))
                .files();
    }

    private static Multiset<String> lines(String step, String lab) {
        return HashMultiset.create(
                files(step, lab).values().stream().flatMap(String::lines).toList());
    }

    /** Each stage gets a package of its own, so that one run of the compiler checks all of them. */
    private static Stream<JavaFileObject> sources(String step, String lab) {
        return files(step, lab).entrySet().stream()
                .map(file -> SimpleJavaFileObject.forSource(
                        URI.create("stage:/" + step + "/" + file.getKey()),
                        file.getValue().replace("io.multiraft." + lab, lab + step)));
    }

    /** Collects the unfinished methods, and what the finished ones use. Given methods are neither. */
    private static final class Uses extends TreePathScanner<Void, String> {
        private final String skeletons = Skeleton.labs(HOME).stream()
                .flatMap(lab -> files("", lab).values().stream())
                .collect(Collectors.joining());
        private final List<Element> unfinished = new ArrayList<>();
        private final Set<Element> byFinishedMethods = new HashSet<>();
        private final Trees trees;

        Uses(Trees trees) {
            this.trees = trees;
        }

        @Override
        public Void visitMethod(MethodTree method, String source) {
            CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
            int start = (int) trees.getSourcePositions().getStartPosition(unit, method);
            int end = (int) trees.getSourcePositions().getEndPosition(unit, method);
            String text = end < 0 ? "" : source.substring(start, end); // an implicit constructor has no text
            if (text.contains("// TODO") || text.contains("new TodoException")) {
                unfinished.add(trees.getElement(getCurrentPath()));
            }
            return skeletons.contains(text) ? null : super.visitMethod(method, source);
        }

        @Override
        public Void scan(Tree tree, String source) {
            if (tree instanceof ExpressionTree) {
                byFinishedMethods.add(trees.getElement(new TreePath(getCurrentPath(), tree)));
            }
            return super.scan(tree, source);
        }
    }
}
