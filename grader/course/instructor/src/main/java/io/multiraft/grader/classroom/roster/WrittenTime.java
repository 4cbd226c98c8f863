// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads a time in ISO 8601, or as Moodle writes it in English or Chinese, such as {@code Wednesday, 3 March 2027, 9:15 PM}. */
final class WrittenTime {
    private static final List<DateTimeFormatter> FORMATS = Stream.concat(
                    Stream.of(
                                    "uuuu-M-d['T'][ ]H:mm[:ss]",
                                    "uuuu/M/d H:mm[:ss]",
                                    "[EEEE, ]d MMMM uuuu, h:mm a",
                                    "[EEEE, ]d MMMM uuuu, H:mm",
                                    "[EEEE, ]MMMM d, uuuu, h:mm a",
                                    "[EEEE, ]MMMM d, uuuu, H:mm")
                            .map(pattern -> format(pattern, Locale.ENGLISH)),
                    Stream.of("uuuu年[ ]M月[ ]d日[ ][EEEE][ ]H:mm[:ss]", "uuuu年[ ]M月[ ]d日[ ][EEEE][ ]a[ ]h:mm[:ss]")
                            .map(pattern -> format(pattern, Locale.CHINESE)))
            .toList();

    private WrittenTime() {}

    private static DateTimeFormatter format(String pattern, Locale language) {
        return new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(pattern)
                .toFormatter(language)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** Traditional Chinese has the day of the week in parentheses. */
    private static String plain(String text) {
        return text.replaceFirst("[(（]\\p{IsHan}+[)）]", " ")
                .replaceAll("\\h+", " ")
                .strip();
    }

    /** The time in ISO 8601, without an offset; empty if it has none of these forms. */
    static Optional<String> parse(String text) {
        for (DateTimeFormatter format : FORMATS) {
            try {
                LocalDateTime time = LocalDateTime.parse(plain(text), format);
                return Optional.of(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time));
            } catch (DateTimeParseException e) {
                // another form may fit
            }
        }
        return Optional.empty();
    }
}
