// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The result of a load test. Latencies are in milliseconds, from the call of the client to the result.
 *
 * @param workload put, get, mixed or transfer
 * @param clients number of clients
 * @param valueBytes length of the values
 * @param keys number of different keys
 * @param seconds length of the measurement
 * @param operations number of commands that succeeded during the measurement
 * @param p50 median latency; {@code p99} and {@code p999} are the 99th and 99.9th percentiles
 * @param perSecond number of successful commands in each second
 * @param errors number of commands that failed or got no result, in the warm-up or the measurement
 * @param firstError the first error in words; null if there was none
 * @param slowestByBucket the highest latency by bucket; null unless each client uses only keys of one bucket
 * @param moved buckets that were moved during the measurement; null if no moves were requested
 * @param conflicts number of transfers whose condition failed during the measurement; null for other workloads
 */
public record LoadReport(
        String workload,
        int clients,
        int valueBytes,
        int keys,
        double seconds,
        long operations,
        double operationsPerSecond,
        double p50,
        double p99,
        double p999,
        double max,
        List<Long> perSecond,
        long errors,
        String firstError,
        Map<Integer, Double> slowestByBucket,
        Set<Integer> moved,
        Long conflicts) {
    /** Throughput and 99th percentile in a few words. */
    String summary() {
        return String.format(Locale.ROOT, "%,.0f/s, p99 %.2f ms", operationsPerSecond, p99);
    }
}
