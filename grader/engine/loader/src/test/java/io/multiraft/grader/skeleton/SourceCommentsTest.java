// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.multiraft.grader.load.SourceMethods;
import io.multiraft.grader.text.Language;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Chinese skeleton says what the English one says. */
class SourceCommentsTest {
    private static final Path HOME = Path.of(System.getProperty("lab.home"));
    private static final Pattern TAG =
            Pattern.compile("\\{@code [^}]*|@(link|linkplain|param|throws) [^ }]+|@return|<p>|§[\\d.]*\\d");
    private static final List<Skeleton> SKELETONS =
            Skeleton.labs(HOME).stream().map(lab -> Skeleton.of(HOME, lab)).toList();
    private static final List<Skeleton> EMPTY_STARTS =
            Skeleton.labs(HOME).stream().map(lab -> Start.EMPTY.of(HOME, lab)).toList();

    private static List<String> tags(String words) {
        return TAG.matcher(words).results().map(MatchResult::group).sorted().toList();
    }

    @Test
    void exactlyTheCurrentCommentsAreTranslatedWithAllTheirTags() {
        Map<String, String> chinese = SourceComments.translations(Language.CHINESE);
        Map<String, String> english = Stream.concat(SKELETONS.stream(), EMPTY_STARTS.stream())
                .flatMap(skeleton -> skeleton.files().values().stream())
                .flatMap(source -> SourceComments.in(source).stream())
                .distinct()
                .collect(Collectors.toMap(SourceComments::fingerprint, words -> words));

        assertThat(Maps.difference(english, chinese).entriesOnlyOnLeft())
                .as("comments to translate in comments_zh.properties")
                .isEmpty();
        assertThat(Maps.difference(english, chinese).entriesOnlyOnRight())
                .as("entries to remove from comments_zh.properties")
                .isEmpty();
        english.forEach(
                (key, words) -> assertThat(tags(chinese.get(key))).as(key).isEqualTo(tags(words)));
    }

    @Test
    void theChineseSkeletonHasTheSameCodeAndTheSameTasks(@TempDir Path folder) {
        for (Skeleton english : SKELETONS) {
            Skeleton chinese = english.in(Language.CHINESE);
            new SkeletonFolder(folder).write(chinese);
            chinese.files().forEach((name, source) -> {
                assertThat(Skeleton.codeOf(source))
                        .isEqualTo(Skeleton.codeOf(english.files().get(name)));
                assertThat(source).doesNotContainPattern("(//|/\\*|\n *\\*).* [a-z]+ [a-z]+ [a-z]+ ");
            });
        }
        assertThat(SourceMethods.unwrittenMethods(folder))
                .isNotEmpty()
                .noneMatch(method -> method.instruction().isEmpty())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("file", "line")
                .isEqualTo(SourceMethods.unwrittenMethods(HOME));
    }

    @Test
    void aTranslationKeepsTheLayoutAndAChangedCommentStaysEnglish() {
        String source = """
                  // ---- votes
                  /**
                   * Counts a
                   * vote.
                   *
                   * @param peer the voter
                   */
                  /** Counts two votes. */
                """;
        Map<String, String> translations = Map.of(
                SourceComments.fingerprint("votes"), "选票",
                SourceComments.fingerprint("Counts a vote. @param peer the voter"), "计票。 @param peer 投票者");

        assertThat(SourceComments.translate(source, translations)).isEqualTo("""
                  // ---- 选票
                  /**
                   * 计票。
                   *
                   * @param peer 投票者
                   */
                  /** Counts two votes. */
                """);
    }
}
