// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;

/**
 * The results of {@code ./lab bench scale}. Those of an experiment that has not run are null, and left out in JSON.
 *
 * @param layers the implementation of each layer
 * @param runs the results with uniform keys; empty if there are none
 * @param predicted for real servers: what the simulation gives for the same settings
 * @param moreClients a single group with the clients of several groups
 * @param checkedCommands number of commands in the histories that were found to be linearizable
 * @param problem why an experiment has no result; the later ones have not run
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ScaleReport(
        Settings settings,
        Map<String, String> layers,
        List<Run> runs,
        List<Run> predicted,
        Run moreClients,
        Skewed skewed,
        Shared shared,
        Join join,
        long checkedCommands,
        @JsonIgnore Text problem) {

    /** The {@link #problem} in English. */
    @JsonProperty
    String failure() {
        return problem == null ? null : problem.toString();
    }

    /**
     * One measurement.
     *
     * @param speedUp throughput relative to the first run of the same list
     * @param busiestGroupShare the largest share of all commands that the configuration assigns to one group
     * @param bottleneck null for real servers
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Run(
            int groups,
            int clients,
            long opsPerSecond,
            double speedUp,
            double p50Millis,
            double p99Millis,
            double busiestGroupShare,
            Bottleneck bottleneck) {
        Run relativeTo(Run first) {
            double ratio = Math.round(100.0 * opsPerSecond / Math.max(1, first.opsPerSecond)) / 100.0;
            return new Run(groups, clients, opsPerSecond, ratio, p50Millis, p99Millis, busiestGroupShare, bottleneck);
        }
    }

    /** The busiest device of all machines, and the number of leaders on its machine. */
    public record Bottleneck(Machine.Part device, long busyPercent, long leaders) {}

    /** The results with skewed keys: with the buckets where the config server puts them, and after moves. */
    public record Skewed(double hottestBucketShare, List<Run> runs, List<Run> afterMoves) {}

    /** The results on shared machines, by the placement of the leaders. */
    public record Shared(List<Run> spread, List<Run> crowded) {}

    /**
     * The course of a run in which a group joins and leaves. Times are counted from the end of the warm-up.
     *
     * @param groups number of groups without the one that joins
     * @param moving the commands for the buckets whose owner changes
     * @param other the commands for all other buckets
     */
    public record Join(int groups, double joinMillis, double leaveMillis, Buckets moving, Buckets other) {}

    /** The commands for {@code count} buckets: the highest latency, and the results in each slice of the time. */
    public record Buckets(int count, double slowestMillis, List<Slice> slices) {}

    /** The results that arrived in a short time around {@code atMillis}; without any, the latency is null. */
    public record Slice(double atMillis, long opsPerSecond, Double p99Millis) {}
}
