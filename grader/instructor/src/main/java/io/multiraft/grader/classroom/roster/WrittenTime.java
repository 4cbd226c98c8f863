// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import com.google.common.base.Suppliers;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.format.DateTimeFormatter;
import java.time.format.TextStyle;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a time that was written for people, such as {@code Mittwoch, 3. März 2027, 21:15}. */
final class WrittenTime {
    private static final Pattern CLOCK = Pattern.compile("(\\d{1,2}):(\\d\\d)(?::(\\d\\d))?");
    private static final Pattern YEAR_FIRST = Pattern.compile("(\\d{4})[-/.年년] ?(\\d{1,2})[-/.月월] ?(\\d{1,2})");
    private static final Pattern DAY_AND_YEAR = Pattern.compile("\\D*(\\d{1,2})\\D+(\\d{4})\\D*");
    private static final Map<String, Set<Month>> ENGLISH = months(Stream.of(Locale.ENGLISH));
    private static final Supplier<Map<String, Set<Month>>> ALL_LANGUAGES =
            Suppliers.memoize(() -> months(Stream.of(Locale.getISOLanguages()).map(Locale::forLanguageTag)));

    private WrittenTime() {}

    /** The time in ISO 8601, without an offset; empty unless there is exactly one reading. */
    static Optional<String> parse(String text) {
        Matcher clock = CLOCK.matcher(text);
        if (!clock.find() || text.substring(clock.end()).matches("[.\\d]* ?(Z|UTC|GMT|[+-]\\d).*")) {
            return Optional.empty();
        }
        int hour = Integer.parseInt(clock.group(1));
        if (text.matches("(?i).*(\\d ?p\\.? ?m\\b|下午|晚上|午後|오후).*")) {
            hour = hour % 12 + 12;
        } else if (text.matches("(?i).*(\\d ?a\\.? ?m\\b|上午|凌晨|午前|오전).*")) {
            hour %= 12;
        }
        try {
            LocalTime time = LocalTime.of(
                    hour,
                    Integer.parseInt(clock.group(2)),
                    Integer.parseInt(Objects.requireNonNullElse(clock.group(3), "0")));
            return date(clock.replaceFirst(" "))
                    .map(date -> DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(date.atTime(time)));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<LocalDate> date(String text) {
        Matcher numbers = YEAR_FIRST.matcher(text);
        if (numbers.find()) {
            return Optional.of(LocalDate.of(
                    Integer.parseInt(numbers.group(1)),
                    Integer.parseInt(numbers.group(2)),
                    Integer.parseInt(numbers.group(3))));
        }
        Matcher date = DAY_AND_YEAR.matcher(text);
        if (!date.matches()) {
            return Optional.empty();
        }
        return month(text, ENGLISH)
                .or(() -> month(text.substring(date.end(1), date.start(2)), ALL_LANGUAGES.get()))
                .map(month -> LocalDate.of(Integer.parseInt(date.group(2)), month, Integer.parseInt(date.group(1))));
    }

    private static Optional<Month> month(String text, Map<String, Set<Month>> names) {
        Set<Month> found = Words.of(text).words().stream()
                .flatMap(word -> names.getOrDefault(word, Set.of()).stream())
                .collect(Collectors.toSet());
        return found.size() == 1 ? found.stream().findFirst() : Optional.empty();
    }

    private static Map<String, Set<Month>> months(Stream<Locale> languages) {
        Map<String, Set<Month>> names = new HashMap<>();
        languages.forEach(language -> {
            for (Month month : Month.values()) {
                names.computeIfAbsent(
                                Words.plain(month.getDisplayName(TextStyle.FULL, language)), any -> new HashSet<>())
                        .add(month);
            }
        });
        return names;
    }
}
