// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The Chinese pages agree with the English ones. {@code -Dhandouts=update} copies the code blocks and marks outdated
 * sections; {@code -Dtranslated=PAGE#ANCHOR,…} confirms sections. See docs/dev/building.md.
 */
class TranslationsTest {
    private static final Path HOME = GraderSources.HOME;
    private static final Pattern LISTED_PAGE = Pattern.compile("(?m)^\\| \\[[^\\]]+\\]\\(([\\w-]+\\.md)\\)");

    private static final List<String> CONFIRMED =
            Splitter.on(',').omitEmptyStrings().trimResults().splitToList(System.getProperty("translated", ""));

    /** The two READMEs, and the pages that {@code docs/README.md} lists before those for maintainers. */
    static List<String> chinesePages() {
        String list = GraderSources.read("docs/README.md");
        return Stream.concat(
                        Stream.of("README.zh-CN.md", "docs/zh/README.md"),
                        LISTED_PAGE
                                .matcher(list.substring(0, list.indexOf("\n## Maintainers")))
                                .results()
                                .map(link -> "docs/zh/" + link.group(1)))
                .distinct()
                .toList();
    }

    @Test
    void exactlyThePagesForUsersAreTranslated() {
        assertThat(FileAccess.list(HOME.resolve("docs/zh")))
                .map(file -> "docs/zh/" + file.getFileName())
                .filteredOn(name -> name.endsWith(".md"))
                .containsExactlyInAnyOrderElementsOf(chinesePages().stream()
                        .filter(page -> page.startsWith("docs/"))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("chinesePages")
    void aPageAgreesWithItsOriginal(String page) {
        if (GraderSources.UPDATES || !CONFIRMED.isEmpty()) {
            String updated = sectionsOf(page).stream()
                    .map(section -> updated(page, section).chinese().text())
                    .collect(Collectors.joining());
            FileAccess.write(HOME.resolve(page), updated);
        }
        List<TranslatedSection> sections = sectionsOf(page);
        names(page, sections, TranslatedSection::isMarkedAsOutdated)
                .forEach(name -> System.out.println("[WARNING] The English original has changed: " + name));

        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(names(page, sections, section -> !section.hasSameNumbers()))
                .as("sections whose rule numbers differ from the English ones")
                .isEmpty();
        softly.assertThat(names(page, sections, section -> !section.hasSameStudentMarks()))
                .as("sections whose comments \"not for students\" and \"end\" differ from the English ones")
                .isEmpty();
        softly.assertThat(names(
                        page, sections, section -> !section.hasAsManyCodeBlocks() && !section.isMarkedAsOutdated()))
                .as("sections with more or fewer code blocks than in English")
                .isEmpty();
        softly.assertThat(names(
                        page, sections, section -> !section.withCodeOfOriginal().equals(section)))
                .as("sections whose code differs from the English page; copy it with -Dhandouts=update")
                .isEmpty();
        softly.assertThat(names(page, sections, section -> !section.isCurrent() && !section.isMarkedAsOutdated()))
                .as("sections whose English original has changed; translate each and confirm it with"
                        + " -Dtranslated=NAME, or mark them as outdated with -Dhandouts=update")
                .isEmpty();
        softly.assertAll();
    }

    @ParameterizedTest
    @MethodSource("chinesePages")
    void aPageSaysThatAModelHasTranslatedIt(String page) {
        assertThat(sectionsOf(page).get(0).chinese().text()).contains("> 本页由语言模型译自[英文原文](");
    }

    private static TranslatedSection updated(String page, TranslatedSection section) {
        if (CONFIRMED.contains(page) || CONFIRMED.contains(name(page, section))) {
            return section.withCodeOfOriginal().confirmed();
        }
        return GraderSources.UPDATES ? section.withCodeOfOriginal().markedIfOutdated() : section;
    }

    private static List<TranslatedSection> sectionsOf(String page) {
        String original = page.replace("docs/zh/", "docs/").replace(".zh-CN", "");
        List<Section> english = Section.allOf(GraderSources.read(original));
        List<Section> chinese = Section.allOf(GraderSources.read(page));
        assertThat(chinese.stream().map(Section::position))
                .as("%s needs the headings of %s, each ending with <a id=\"ANCHOR\"></a>", page, original)
                .containsExactlyElementsOf(
                        english.stream().map(Section::position).toList());
        return Streams.zip(english.stream(), chinese.stream(), TranslatedSection::new)
                .toList();
    }

    private static List<String> names(
            String page, List<TranslatedSection> sections, Predicate<TranslatedSection> condition) {
        return sections.stream()
                .filter(condition)
                .map(section -> name(page, section))
                .toList();
    }

    private static String name(String page, TranslatedSection section) {
        return page + "#" + section.english().anchor();
    }
}
