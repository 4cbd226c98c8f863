// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster.cli;

import io.multiraft.config.Config;
import io.multiraft.grader.cluster.Addresses;
import io.multiraft.grader.cluster.BucketNumbers;
import io.multiraft.grader.text.Columns;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats a configuration as a table with one line for each group and one for unassigned buckets. */
public final class ConfigTable {
    private ConfigTable() {}

    /** Returns the version and the table of {@code config}. */
    public static String format(Config config) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(Text.format("cluster.configuration-columns").split(",", -1)));
        Map<Long, List<Integer>> owned = IntStream.range(0, config.buckets().size())
                .boxed()
                .collect(Collectors.groupingBy(config.buckets()::get));
        config.groups()
                .forEach((gid, servers) ->
                        rows.add(row(gid.toString(), owned.getOrDefault(gid, List.of()), Addresses.format(servers))));
        if (owned.containsKey(Config.UNASSIGNED)) {
            rows.add(row(Text.format("cluster.no-owner"), owned.get(Config.UNASSIGNED), ""));
        }
        List<Integer> widths = List.of(width(rows, 0), width(rows, 1), width(rows, 2));
        String table = rows.stream().map(row -> line(row, widths)).collect(Collectors.joining("\n"));
        return Text.format(
                "cluster.configuration", config.version(), config.buckets().size(), table);
    }

    private static List<String> row(String group, List<Integer> buckets, String servers) {
        return List.of(group, Integer.toString(buckets.size()), BucketNumbers.ranges(buckets), servers);
    }

    private static String line(List<String> row, List<Integer> widths) {
        String group = Columns.rightAligned(row.get(0), widths.get(0));
        String count = Columns.rightAligned(row.get(1), widths.get(1));
        String buckets = Columns.padded(row.get(2), widths.get(2));
        return String.join("  ", group, count, buckets, row.get(3)).stripTrailing();
    }

    private static int width(List<List<String>> rows, int column) {
        return rows.stream()
                .mapToInt(row -> Columns.width(row.get(column)))
                .max()
                .orElse(0);
    }
}
