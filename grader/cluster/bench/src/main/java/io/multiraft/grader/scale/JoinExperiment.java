// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import io.multiraft.config.Config;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A group joins under load, and later leaves again. So the groups that stay first lose buckets and then gain some,
 * while they should go on serving their other buckets. Each client uses the keys of a single bucket: otherwise, all
 * clients would soon wait for a moving one.
 */
final class JoinExperiment {
    /** The last group is the one that joins. */
    private static final int GROUPS = 3;

    /** The groups get equally many buckets, with and without the last one, if their number is a multiple of this. */
    private static final int MIN_BUCKETS = GROUPS * (GROUPS - 1);

    private static final int MAX_BUCKETS = 96;
    private static final long MIN_PHASE_MICROS = 250_000;
    private static final int MIN_PHASE_COMMANDS_PER_CLIENT = 30;
    private static final int SLICES = 60;

    /** The data of a bucket consists of this many values. */
    private static final int VALUES_PER_BUCKET = 2;

    private static final int MAX_VALUE_BYTES = 64_000;

    private final Settings settings;
    private final Testbed testbed;
    private final Load load;
    private final RandomGenerator random;
    private final Administrator administrator;
    private final int buckets;
    private final KeyDistribution keys;
    private final int clients;
    private final Set<Integer> movedBuckets = new TreeSet<>();

    JoinExperiment(Settings settings, Testbed testbed, Load load, RandomGenerator random) {
        this.settings = settings;
        this.testbed = testbed;
        this.load = load;
        this.random = random;
        this.administrator = new Administrator(testbed);
        this.buckets = layout(settings).buckets();
        this.keys = KeyDistribution.uniform(buckets);
        this.clients = buckets * Math.max(1, GROUPS * settings.clientsPerGroup() / buckets);
    }

    /** The buckets are many and small, but each has at least one client. */
    static Layout layout(Settings settings) {
        int buckets = GROUPS * settings.clientsPerGroup() / MIN_BUCKETS * MIN_BUCKETS;
        return Layout.onOwnMachines(GROUPS, Math.min(Math.max(buckets, MIN_BUCKETS), MAX_BUCKETS));
    }

    ScaleReport.Join run() {
        administrator.join(1, GROUPS - 1);
        fillBuckets();
        load.start(clients, client -> keys.randomKeyOf(bucketOf(client), random));
        load.awaitResults(clients * MIN_PHASE_COMMANDS_PER_CLIENT / 4);
        long beginMicros = testbed.nowMicros();
        runSteadily();
        long joinMicros = change(() -> administrator.join(GROUPS, GROUPS));
        runSteadily();
        long leaveMicros = change(() -> administrator.leave(GROUPS));
        runSteadily();
        long endMicros = testbed.nowMicros();
        return new ScaleReport.Join(
                GROUPS - 1,
                (joinMicros - beginMicros) / 1e3,
                (leaveMicros - beginMicros) / 1e3,
                course(/* moving= */ true, beginMicros, endMicros),
                course(/* moving= */ false, beginMicros, endMicros));
    }

    private int bucketOf(int client) {
        return client % buckets;
    }

    /** The store gets what a disk writes in an eighth of a second: a transfer is visible, but causes no election. */
    private void fillBuckets() {
        long dataBytes = settings.costs().diskBytesPerSecond() / 8;
        int valueBytes = (int) Math.min(MAX_VALUE_BYTES, dataBytes / buckets / VALUES_PER_BUCKET);
        int[] counts = new int[buckets];
        Arrays.fill(counts, VALUES_PER_BUCKET);
        load.executeWithNewClient(KeyDistribution.findKeys("data-", counts).stream()
                .flatMap(List::stream)
                .map(key -> load.put(key, valueBytes))
                .toList());
    }

    private void runSteadily() {
        long endMicros = testbed.nowMicros() + MIN_PHASE_MICROS;
        load.awaitResults(clients * MIN_PHASE_COMMANDS_PER_CLIENT);
        load.awaitTime(endMicros);
    }

    /** Changes the configuration, and waits until the new owners serve their buckets. Returns the time of the command. */
    private long change(Supplier<Config> command) {
        Config before = administrator.latest();
        long beginMicros = testbed.nowMicros();
        Config after = command.get();
        List<Integer> moved = IntStream.range(0, buckets)
                .filter(bucket ->
                        !before.buckets().get(bucket).equals(after.buckets().get(bucket)))
                .boxed()
                .toList();
        movedBuckets.addAll(moved);
        load.executeWithNewClient(
                moved.stream().map(keys::firstKeyOf).map(Load::get).toList());
        return beginMicros;
    }

    private ScaleReport.Buckets course(boolean moving, long beginMicros, long endMicros) {
        long sliceMicros = (endMicros - beginMicros) / SLICES;
        List<Load.Sample> samples = load.samples().stream()
                .filter(sample -> sample.endMicros() >= beginMicros)
                .filter(sample -> movedBuckets.contains(bucketOf(sample.client())) == moving)
                .toList();
        Map<Long, List<Load.Sample>> bySlice = samples.stream()
                .collect(Collectors.groupingBy(sample -> (sample.endMicros() - beginMicros) / sliceMicros));
        List<ScaleReport.Slice> slices = new ArrayList<>();
        for (long slice = 0; slice < SLICES; slice++) {
            List<Load.Sample> results = bySlice.getOrDefault(slice, List.of());
            slices.add(new ScaleReport.Slice(
                    (slice * sliceMicros + sliceMicros / 2) / 1e3,
                    Math.round(1e6 * results.size() / sliceMicros),
                    results.isEmpty() ? null : Load.latencyMillis(results, 99)));
        }
        int count = moving ? movedBuckets.size() : buckets - movedBuckets.size();
        return new ScaleReport.Buckets(count, Load.latencyMillis(samples, 100), slices);
    }
}
