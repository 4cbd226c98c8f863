// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.mutants.EnglishPhrases;
import io.multiraft.grader.report.GradeReport;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.testing.SampleFiles;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Language;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The language changes what students read, and nothing else. */
@Tag("ci")
class ChineseTest {
    private static final String TEST = "aServerVotesForAtMostOneCandidateInATerm";
    private static final String RAFT_NODE = "lab1-raft/src/main/java/io/multiraft/lab1/RaftNode.java";

    @TempDir
    private Path folder;

    @AfterEach
    void forgetTheLanguage() {
        System.clearProperty(Language.PROPERTY);
    }

    private void write(Skeleton skeleton, Language language) {
        new SkeletonFolder(folder).write(skeleton.in(language));
    }

    private void edit(String old, String replacement) {
        Path file = folder.resolve(RAFT_NODE);
        assertThat(file).content().contains(old);
        FileAccess.write(file, FileAccess.read(file).replace(old, replacement));
    }

    private LabCommand grade(String language) {
        String json = folder.resolve(language + ".json").toString();
        return lab(
                "grade --no-isolated --brief --jobs=1 " + TEST,
                "--impl=" + folder,
                "--json=" + json,
                "--lang=" + language);
    }

    private void assertChineseWithTheSameJson(LabCommand chinese, LabCommand english) {
        assertThat(EnglishPhrases.in(english.out())).isNotEmpty();
        assertThat(EnglishPhrases.in(chinese.out())).isEmpty();
        assertThat(chinese.exitCode()).isEqualTo(english.exitCode());
        assertThat(folder.resolve("zh.json"))
                .content()
                .contains("traceHash")
                .isEqualTo(FileAccess.read(folder.resolve("en.json")));
        assertThat(chinese.out().lines().filter(line -> line.matches(".* {2}0/\\d+")))
                .isNotEmpty()
                .allMatch(line -> Columns.width(line) == TextReport.WIDTH || line.contains("(raft: "));
    }

    @Test
    void aChineseSkeletonGetsAChineseReportAndTheJsonOfTheEnglishOne() {
        write(Skeleton.of(SampleFiles.HOME, "lab1"), Language.ENGLISH);
        LabCommand english = grade("en");
        LabCommand.run("skeleton", folder.toString(), "--lang=zh");
        LabCommand chinese = grade("zh");

        assertThat(folder.resolve(RAFT_NODE)).content().contains("\"在新任期发起选举\"", "/** 服务器启动时", "// TODO 1C 服务器启动时");
        assertThat(chinese.out()).contains("未开始", "返回超过半数所需的节点数");
        assertChineseWithTheSameJson(chinese, english);
    }

    @Test
    void aFailureIsExplainedInChineseEvenFromItsStoredReport() {
        write(Skeleton.upTo("1A", SampleFiles.HOME, "lab1"), Language.ENGLISH);
        edit("if (votedFor.isPresent() && !votedFor", "if (currentTerm < 0 && !votedFor");
        LabCommand english = grade("en");
        LabCommand chinese = grade("zh");

        assertThat(chinese.out()).contains("1A.9", "docs/zh/lab1-raft.md#1a");
        assertChineseWithTheSameJson(chinese, english);
        GradeReport.Failure stored = Json.read(folder.resolve("en.json"), GradeReport.class)
                .allTests()
                .findFirst()
                .orElseThrow()
                .failure();
        assertThat(chinese.out()).contains(stored.shownMessage());
        assertThat(List.of(stored.shownMessage(), stored.shownHint())).allMatch(words -> words.contains("任期"));
    }

    @Test
    void onlyTheCompilerSpeaksEnglishAboutCodeThatDoesNotCompile() {
        write(Skeleton.of(SampleFiles.HOME, "lab1"), Language.ENGLISH);
        edit("import java.util.List;", "import java.util.List；");

        LabCommand chinese = grade("zh");

        assertThat(chinese.exitCode()).isEqualTo(1);
        assertThat(chinese.err()).contains("illegal character", "半角", "代码无法编译");
        assertThat(chinese.err().lines().filter(line -> !line.matches(".*\\.java:\\d+: .*|  \\| .*")))
                .allMatch(line -> EnglishPhrases.in(line).isEmpty());
    }

    @Test
    void helpAndWrongUsageAreChinese() {
        Stream.of("--help", "grade --help", "grade --seed x", "grade --seed", "grade --brief --brief", "kv", "grade 9Z")
                .map(arguments -> {
                    Language.CHINESE.select();
                    return LabCommand.run(arguments.split(" ", -1));
                })
                .map(result -> result.out() + result.err())
                .forEach(output -> {
                    assertThat(output).containsPattern("\\p{IsHan}");
                    assertThat(EnglishPhrases.in(output)).isEmpty();
                });
    }
}
