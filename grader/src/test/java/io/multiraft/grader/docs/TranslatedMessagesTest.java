// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.SkeletonFolder;
import io.multiraft.grader.skeleton.Start;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each message exists in each language, with the same values. */
class TranslatedMessagesTest {
    /** A parameter of the catalogue or a variable of picocli. One that only chooses a plural need not be translated. */
    private static final Pattern VALUE = Pattern.compile("\\{[a-z]\\w*}|\\$\\{[^}]*}");

    /** Words to avoid, and those of the glossary. */
    private static final Map<Pattern, String> TERMS = Map.of(
            Pattern.compile("(命令|请求|冻结|移交|桶|旧|份)的?副本"), "重复请求, 冻结数据 or 拷贝; 副本 is a replica",
            Pattern.compile("发起[^，。]{0,12}提案"), "提议",
            Pattern.compile("(?<!超)过半数(?!以上)|多数派"), "半数以上",
            Pattern.compile("应答|答复"), "回复",
            Pattern.compile("评分器"), "评测器",
            Pattern.compile("可选步骤"), "选做步骤",
            Pattern.compile("移交领导权|领导权移交"), "转移领导权",
            Pattern.compile("(客户端|服务器|分组|桶)一[得收拿]?到"), "…后立即, because 一 reads as a number");

    private static Set<String> valuesOf(String pattern) {
        return VALUE.matcher(pattern).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private static List<String> mistakes(Map<String, String> english, Map<String, String> translated) {
        List<String> mistakes = new ArrayList<>();
        for (String key : Sets.union(english.keySet(), translated.keySet())) {
            if (!translated.containsKey(key)) {
                mistakes.add(key + " is not translated");
            } else if (!english.containsKey(key)) {
                mistakes.add(key + " exists only as a translation");
            } else if (!valuesOf(english.get(key)).equals(valuesOf(translated.get(key)))) {
                mistakes.add(key + " must have the values " + valuesOf(english.get(key)));
            }
        }
        return mistakes;
    }

    /** The patterns of the files whose path matches {@code regex}, by their keys without parameters and rules. */
    private static Map<String, String> patterns(String regex) throws IOException {
        Map<String, String> patterns = new TreeMap<>();
        for (Path file : GraderSources.files("resources/io/multiraft/grader/" + regex + "\\.properties")) {
            Properties properties = new Properties();
            properties.load(new StringReader(FileAccess.read(file)));
            Maps.fromProperties(properties)
                    .forEach((head, pattern) -> patterns.put(head.replaceAll("[(\\[+].*", ""), pattern));
        }
        assertThat(patterns).isNotEmpty();
        return patterns;
    }

    @Test
    void eachMessageAndEachHelpTextIsTranslatedWithAllItsValues() throws IOException {
        assertThat(mistakes(patterns("text/[^_]+"), patterns("text/.+_zh")))
                .as("correct the file whose name ends with _zh.properties")
                .isEmpty();
        assertThat(mistakes(patterns("cli/help"), patterns("cli/help_zh"))).isEmpty();
    }

    @Test
    void eachTranslationIsInTheFileOfItsArea() throws IOException {
        patterns("text/.+_zh")
                .forEach((key, pattern) ->
                        assertThat(Catalogue.pattern(key, Language.CHINESE)).isEqualTo(pattern));
    }

    @Test
    void messagesCommentsAndPagesUseOneTermForEachIdea() throws IOException {
        Map<String, String> texts = patterns(".+_zh");
        for (String page : TranslationsTest.chinesePages()) {
            texts.put(page, GraderSources.read(page));
        }
        List<String> mistakes = new ArrayList<>();
        TERMS.forEach((avoided, term) -> texts.forEach((name, text) -> avoided.matcher(text)
                .results()
                .forEach(found -> mistakes.add(name + ": instead of " + found.group() + ", write " + term))));
        assertThat(mistakes).isEmpty();
    }

    @Test
    void theseMistakesAreFound() {
        assertThat(mistakes(
                        Map.of("a", "", "b", "{n} {m}", "c", "{n} {n|x|y}"), Map.of("b", "{n}", "c", "{n}", "d", "")))
                .containsExactlyInAnyOrder(
                        "a is not translated",
                        "b must have the values " + valuesOf("{n} {m}"),
                        "d exists only as a translation");
    }

    @Test
    void theToDoTextsAreGeneratedFromBothStarts(@TempDir Path empty) {
        for (String lab : Skeleton.labs(GraderSources.HOME)) {
            new SkeletonFolder(empty).write(Start.EMPTY.of(GraderSources.HOME, lab));
        }
        Path file = GraderSources.files("resources/.*/todo.properties").get(0);
        String generated = Stream.of(GraderSources.HOME, empty)
                .flatMap(home -> SourceMethods.unwrittenMethods(home).stream())
                .map(method -> "todo." + method.name() + " = " + method.instruction() + "\n")
                .distinct()
                .collect(
                        Collectors.joining("", "# Generated from the reference; see docs/dev/changing-labs.md.\n", ""));
        GraderSources.assertIsUpToDate(file, generated);
        assertThat(Catalogue.translations("todo", Language.CHINESE).values())
                .as("TodoTexts finds an entry by its words, and puts them into a string literal")
                .doesNotHaveDuplicates()
                .noneMatch(entry -> entry.pattern().matches(".*(: |[\"\\\\]).*"));
    }

    @Test
    void theLinesOfAServerForWhichProgramsWaitBeginAlikeInAllLanguages() {
        assertThat(Text.of("cluster.listening", "n1", "host:80").in(Language.CHINESE))
                .matches("listening: .*:80");
        assertThat(Catalogue.pattern("cluster.ready", Language.CHINESE)).startsWith("ready: ");
    }
}
