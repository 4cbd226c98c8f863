// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A random course with at least two assignments.
 *
 * @param file the text of the course file
 * @param maxima the points of each assignment without its bonus, in the order of the file
 * @param bonuses the points that can be earned above the maximum, where there are any
 */
public record RandomCourse(String file, Map<String, Integer> maxima, Map<String, Integer> bonuses) {
    private static final List<String> STEPS = List.of("1A 1B 1C 1D 2A 2B 2C 2D 3A 3B 3C 4A 4B 4C 4D".split(" "));

    /** The same courses at each call, so that tests in different modules check different commands with them. */
    public static List<RandomCourse> all() {
        Random random = new Random(1);
        return Stream.generate(() -> draw(random)).limit(10).toList();
    }

    private static RandomCourse draw(Random random) {
        int given = random.nextInt(3) == 0 ? STEPS.indexOf("3A") : 0;
        int end = Math.min(STEPS.size(), given + 6 + random.nextInt(5));
        int stepsEach = 2 + random.nextInt(4);
        Iterator<String> puzzles =
                List.of("two-votes", "short-log", "figure-8", "late-vote").iterator();
        Iterator<String> optional = List.of("1E", "1F", "1G").iterator();
        StringBuilder file = new StringBuilder(line("given", STEPS.subList(0, given)));
        StringBuilder points = new StringBuilder("[points]\n");
        Map<String, Integer> maxima = new LinkedHashMap<>();
        Map<String, Integer> bonuses = new TreeMap<>();
        for (int first = given; first < end; first += stepsEach) {
            List<String> steps = STEPS.subList(first, Math.min(end, first + stepsEach));
            boolean isBonus = first + stepsEach >= end && random.nextInt(3) == 0;
            Map<String, List<String>> lists = new TreeMap<>(Map.of(isBonus ? "bonus" : "steps", steps));
            if (first >= STEPS.indexOf("2A") && !isBonus) {
                lists.put("puzzles", random.nextBoolean() ? List.of(puzzles.next()) : List.of());
                lists.put("bonus", random.nextBoolean() && given == 0 ? List.of(optional.next()) : List.of());
            }
            // a random first letter, so that sorting by name does not give the order of the assignments
            String name = (char) ('a' + random.nextInt(26)) + "-" + maxima.size();
            maxima.put(name, 0);
            file.append("[[assignments]]\nname = '" + name + "'\n");
            lists.forEach((key, parts) -> {
                file.append(line(key, parts));
                for (String part : parts) {
                    int worth = 1 + random.nextInt(60);
                    points.append(part + " = " + worth + "\n");
                    (key.equals("bonus") ? bonuses : maxima).merge(name, worth, Integer::sum);
                }
            });
        }
        return new RandomCourse(file.append(points).toString(), maxima, bonuses);
    }

    private static String line(String key, List<String> parts) {
        return key + " = " + parts.stream().map(part -> "'" + part + "'").toList() + "\n";
    }
}
