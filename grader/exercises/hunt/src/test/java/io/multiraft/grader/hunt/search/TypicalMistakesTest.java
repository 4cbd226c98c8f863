// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.multiraft.grader.course.LabStep;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypicalMistakesTest {
    private static final String PATH = "lab1-raft/A.java";

    private static String source(String body) {
        return ("class A { // 第一个实验的代码，处理日志和选举\n\tvoid m() {\n" + body.replace("~", "\n") + "\n}\n}\n")
                .replace("\n", "\r\n");
    }

    @Test
    void aFileMayUseAllOfJava25() {
        String body = "enum E { X } return switch (a) { case R(int _) -> { yield 1; } default -> 0; };";
        assertThat(new SourceFile(PATH, source(body).getBytes(StandardCharsets.UTF_8)).isParsed())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', commentCharacter = '`', textBlock = """
            return a<b;                   # return a<=b;
            return a && b;                # return a || b; @ return a; @ return b;
            return term == other;         # return term >= other; @ return term <= other;
            return gid == other;          #
            return (a + 1) / 2;           #
            return min(a, b);             # return a; @ return b; @ return max(a, b);
            lastApplied = commitIndex;    #
            a();~b();                     # a(); @ b();
            // saves~a();~b(); // sends   #
            a();~~b();                    #
            return a /* or */ && b;       #
            throw new Error(a - 1);       #
            return a < ;                  #
            """)
    void aMistakeLeavesNoTraceInLayoutCommentsOrEncoding(String body, String expected) {
        for (String name : List.of("UTF-8", "GBK", "UTF-16LE")) {
            Charset encoding = Charset.forName(name);
            String mark = name.equals("GBK") ? "" : "\uFEFF";
            assertThat(new SourceFile(PATH, (mark + source(body)).getBytes(encoding)).changes())
                    .map(change -> new String(change.content(), encoding))
                    .containsExactlyInAnyOrderElementsOf(Stream.ofNullable(expected)
                            .flatMap(Splitter.on(" @ ")::splitToStream)
                            .map(each -> mark + source(each))
                            .toList());
        }
    }

    @Test
    void neitherGivenCodeNorLaterStepsAreChanged() {
        String common = "class A { boolean given() { return a < b; } ";
        String skeleton =
                common + "void early() { // TODO 1A\n} void own() { // TODO 1B\n} void late() { // TODO 1C\n} }";
        String code = common + "void early() { shared(); } void own() { shared(); added(); } void late() { f(a < b); }"
                + " void shared() { f(a < b); } void added() { f(a < b); } }";
        StepCode step = new StepCode(LabStep.named("1B"), Map.of(PATH, code.getBytes(UTF_8)), Map.of(PATH, skeleton));
        assertThat(step.changes())
                .map(change -> change.method() + " " + step.isInMethodOfStep(change))
                .containsExactly("A.shared false", "A.added true");
    }

    @Test
    void aFileThatTheParserRefusesIsNamed() {
        Map<String, byte[]> code = Map.of(PATH, source("return a < ;").getBytes(StandardCharsets.UTF_8));

        assertThat(new StepCode(LabStep.named("1A"), code, Map.of()).unparsedFiles())
                .containsExactly(PATH);
    }
}
