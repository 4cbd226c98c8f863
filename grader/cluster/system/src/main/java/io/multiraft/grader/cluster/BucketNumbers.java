// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Names several buckets briefly, and reads such names. */
public final class BucketNumbers {
    private static final Pattern RANGE = Pattern.compile("\\+?(\\d{1,9})(?:-(\\d{1,9}))?");

    private BucketNumbers() {}

    /** For example "bucket 3" or "buckets 0-4,7". */
    public static Text name(Collection<Integer> buckets) {
        List<Integer> ascending = buckets.stream().distinct().sorted().toList();
        return ascending.size() == 1
                ? Text.of("cluster.bucket", ascending.get(0))
                : Text.of("cluster.buckets", ranges(ascending));
    }

    /**
     * Reads numbers and ranges, such as {@code 7} and {@code 0-4}.
     *
     * @throws CannotRunException if one is malformed, or is not below {@code bucketCount}
     */
    public static NavigableSet<Integer> parse(List<String> ranges, int bucketCount) {
        NavigableSet<Integer> buckets = new TreeSet<>();
        for (String range : ranges) {
            Matcher bounds = RANGE.matcher(range.strip());
            if (!bounds.matches()) {
                throw new CannotRunException(Text.format("export.invalid-buckets", range));
            }
            int first = Integer.parseInt(bounds.group(1));
            int last = bounds.group(2) == null ? first : Integer.parseInt(bounds.group(2));
            if (last < first) {
                throw new CannotRunException(Text.format("export.invalid-buckets", range));
            } else if (last >= bucketCount) {
                throw new CannotRunException(Text.format("export.no-such-bucket", last, bucketCount - 1));
            }
            IntStream.rangeClosed(first, last).forEach(buckets::add);
        }
        return buckets;
    }

    /** Formats numbers as ascending ranges, for example {@code 0-4,7}. */
    public static String ranges(Collection<Integer> buckets) {
        List<Integer> numbers = buckets.stream().distinct().sorted().toList();
        List<String> ranges = new ArrayList<>();
        for (int from = 0; from < numbers.size(); ) {
            int to = from;
            while (to + 1 < numbers.size() && numbers.get(to + 1) == numbers.get(to) + 1) {
                to++;
            }
            ranges.add(numbers.get(from) + (to > from ? "-" + numbers.get(to) : ""));
            from = to + 1;
        }
        return ranges.isEmpty() ? "-" : String.join(",", ranges);
    }
}
