// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.classroom.ResultFolder;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.files.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Points become grades according to the rules of an instructor. */
class GradeTableTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void createResults() throws IOException {
        writeResult("lab1", "=1+1", 50);
        writeResult("lab1", "<img src=x>", 0);
        writeResult("lab1", "王小明", 80);
        writeClassList("lab1", "\"<img src=x>\", \"=1+1\", \"zoe\", \"王小明\"");
        writeResult("lab2", "王小明", 100);
        writeClassList("lab2", "\"王小明\"");
    }

    private void writeClassList(String lab, String names) throws IOException {
        Files.writeString(folder.resolve(lab).resolve("class.json"), "{\"submissions\": [" + names + "]}");
    }

    private void writeResult(String lab, String name, int score) {
        FileAccess.write(folder.resolve(lab + "/results/" + name + ".json"), """
                {"lab": "%s", "submission": "%s", "status": "graded", "score": %d, "max": 100, "earlier": []}
                """.formatted(lab, name, score));
    }

    private GradeTable table(String rules) throws IOException {
        return table(GradingRules.read(Files.writeString(folder.resolve("class.toml"), rules), List.of()));
    }

    private GradeTable table(GradingRules rules) {
        return GradeTable.of(new ResultFolder(folder).read(), rules, GradeRecord.USUAL, Course.of(folder));
    }

    @Test
    void withoutRulesAllLabsCountTheSame() {
        assertThat(TextTable.lines(table(GradingRules.NONE)))
                .contains("王小明         80   100     90")
                .contains("zoe                   0         lab1: not graded yet; lab2: not handed in");
    }

    @Test
    void weightsLateDaysAndCorrectionsChangeTheTotal() throws IOException {
        GradeTable table = table("""
                [weights]
                lab1 = 30
                lab2 = 10

                [late]
                percent-per-day = 10
                free-days = 1

                [days-late.lab1]
                "王小明" = 3

                [[corrections]]
                submission = "王小明"
                lab = "lab2"
                points = -20
                why = "presentation missing"
                """);
        // lab1: 80 - 20 % = 64; lab2: 100 - 20 = 80; (3 * 64 + 80) / 4 = 68
        assertThat(TextTable.csv(table))
                .contains("王小明,64,80,68,lab1: 3 days late (1 free): -20%; lab2: -20: presentation missing\r\n");
    }

    @Test
    void namesCannotBecomeFormulasOrMarkup() {
        GradeTable table = table(GradingRules.NONE);
        assertThat(TextTable.csv(table)).contains("\r\n'=1+1,50,0,25,");
        assertThat(Csv.line(List.of("-3", "-3+1", "@x", "a\"b"))).isEqualTo("-3,'-3+1,'@x,\"a\"\"b\"\r\n");
        assertThat(HtmlTable.page(table)).contains("&lt;img src=x&gt;").doesNotContain("<img");
    }

    @Test
    void mistakesInTheRulesAreExplained() {
        assertThatThrownBy(() -> table("[days-late.lab1]\nzo = 1"))
                .hasMessage("the rules contain the submission zo, which does not exist (did you mean zoe?)");
        assertThatThrownBy(() -> table("[weights]\nlab1 = 1"))
                .hasMessage("the rules contain no weight for lab2; use 0 if it does not count");
        assertThatThrownBy(() -> table("[days-late.lab11]\nzoe = 1"))
                .hasMessageEndingWith("class.toml:1: there is no lab lab11; the labs are lab1 to lab4");
        assertThatThrownBy(() -> table("[weight]\nlab1 = 1"))
                .hasMessageEndingWith("class.toml:1: there is no rule weight (did you mean weights?)");
        assertThatThrownBy(() -> table("[weights]\nlab1 = = 1")).hasMessageContaining("class.toml:2: ");
    }

    @Test
    void aFormulaAfterASemicolonOrALineBreakIsEscaped() {
        assertThat(Csv.line(List.of("a;=1+1; b"))).isEqualTo("a;'=1+1; b\r\n");

        assertThat(Csv.line(List.of("a\n=1+1\r@b\nc"))).isEqualTo("\"a\n'=1+1\r'@b\nc\"\r\n");
    }
}
