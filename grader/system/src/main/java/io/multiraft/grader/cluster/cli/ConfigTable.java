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
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats a configuration as a table with one line for each group and one for unassigned buckets. */
public final class ConfigTable {
    private static final int COLUMNS = 4;

    private final List<List<String>> rows = new ArrayList<>();

    private ConfigTable() {}

    /** Returns the version and the table of {@code config}. */
    public static String format(Config config) {
        ConfigTable table = new ConfigTable();
        table.rows.add(List.of(Text.format("cluster.configuration-columns").split(",", -1)));
        Map<Long, List<Integer>> owned = new TreeMap<>();
        config.groups().keySet().forEach(gid -> owned.put(gid, new ArrayList<>()));
        IntStream.range(0, config.buckets().size())
                .forEach(bucket -> owned.computeIfAbsent(config.buckets().get(bucket), gid -> new ArrayList<>())
                        .add(bucket));
        List<Integer> unassigned = owned.getOrDefault(Config.UNASSIGNED, List.of());
        config.groups().forEach((gid, servers) -> table.add(gid.toString(), owned.get(gid), Addresses.format(servers)));
        if (!unassigned.isEmpty()) {
            table.add(Text.format("cluster.no-owner"), unassigned, "");
        }
        return Text.format(
                "cluster.configuration", config.version(), config.buckets().size(), table);
    }

    private void add(String group, List<Integer> buckets, String servers) {
        rows.add(List.of(group, Integer.toString(buckets.size()), BucketNumbers.ranges(buckets), servers));
    }

    @Override
    public String toString() {
        int[] widths = IntStream.range(0, COLUMNS)
                .map(column -> rows.stream()
                        .mapToInt(row -> Columns.width(row.get(column)))
                        .max()
                        .orElse(0))
                .toArray();
        return rows.stream().map(row -> line(row, widths)).collect(Collectors.joining("\n"));
    }

    private static String line(List<String> row, int[] widths) {
        String aligned = IntStream.range(0, COLUMNS)
                .mapToObj(column -> {
                    String padding = " ".repeat(widths[column] - Columns.width(row.get(column)));
                    return column < 2 ? padding + row.get(column) : row.get(column) + padding;
                })
                .collect(Collectors.joining("  "));
        return aligned.stripTrailing();
    }
}
