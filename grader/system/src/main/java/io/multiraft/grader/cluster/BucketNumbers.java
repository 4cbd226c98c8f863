// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Names several buckets briefly. */
public final class BucketNumbers {
    private BucketNumbers() {}

    /** For example "bucket 3" or "buckets 0-4,7". */
    static Text name(Collection<Integer> buckets) {
        List<Integer> ascending = buckets.stream().distinct().sorted().toList();
        return ascending.size() == 1
                ? Text.of("cluster.bucket", ascending.get(0))
                : Text.of("cluster.buckets", ranges(ascending));
    }

    /** Formats ascending numbers as ranges, for example {@code 0-4,7}. */
    public static String ranges(List<Integer> numbers) {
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
