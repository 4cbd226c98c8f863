// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import io.multiraft.grader.spec.Folding;
import io.multiraft.grader.spec.StoryTrait;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How much a student has to read about a failure. It is measured in English, so that the {@link PrimaryFailure} is the
 * same in all languages.
 *
 * @param events the events or faults that the report lists
 * @param words the words of the message and the story
 * @param largeNumbers whether there is a number of six digits, unless the story says that small numbers pass the test
 */
public record StorySize(long events, long words, boolean largeNumbers) {
    private static final int MAX_WORDS = 200;
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern LARGE_NUMBER = Pattern.compile("(?<![.\\d])\\d{6}");

    /** Measures {@code failure}. */
    public static StorySize of(GradeReport.Failure failure) {
        List<Text> story = failure.storyTexts().stream()
                .filter(line -> !line.has(StoryTrait.SHRINKING))
                .toList();
        String words = failure.message() + " " + Text.sentences(story);
        return new StorySize(
                story.stream()
                        .filter(line -> !line.has(StoryTrait.REMARK) && !line.has(StoryTrait.SETUP))
                        .count(),
                WORD.matcher(words).results().count(),
                LARGE_NUMBER.matcher(words).find()
                        && Stream.concat(Stream.of(failure.messageText()), story.stream())
                                .noneMatch(line -> line.has(StoryTrait.LARGE_NUMBERS)));
    }

    /** Whether a student can take in the failure at a glance. */
    public boolean isShort() {
        return events <= Folding.MAX_EVENTS && words <= MAX_WORDS && !largeNumbers;
    }
}
