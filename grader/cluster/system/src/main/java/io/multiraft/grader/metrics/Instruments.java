// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.metrics;

import io.multiraft.grader.text.Text;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.Locale;
import java.util.function.LongConsumer;

/** The metrics that count events. Thread-safe. */
final class Instruments {
    static final String SERVER_LABEL = "server";

    private final Counter commands;
    private final Histogram commandSeconds;
    private final Histogram syncSeconds;

    Instruments(PrometheusRegistry registry) {
        commands = Counter.builder()
                .name("multiraft_commands_total")
                .help(Text.english("metrics.commands"))
                .labelNames(SERVER_LABEL, "operation", "result")
                .withoutExemplars()
                .register(registry);
        commandSeconds = durations("multiraft_command_duration_seconds")
                .help(Text.english("metrics.command-duration"))
                .labelNames(SERVER_LABEL, "operation")
                .register(registry);
        syncSeconds = durations("multiraft_sync_duration_seconds")
                .help(Text.english("metrics.sync-duration"))
                .labelNames(SERVER_LABEL)
                .register(registry);
    }

    /** The bounds double from 0.125 ms to about 8 s. */
    private static Histogram.Builder durations(String name) {
        return Histogram.builder()
                .name(name)
                .classicOnly()
                .classicExponentialUpperBounds(0.000_125, 2, 17)
                .withoutExemplars();
    }

    /** Returns what counts such a command, given its duration in nanoseconds. */
    LongConsumer commands(String server, Enum<?> operation, Enum<?> result) {
        CounterDataPoint count = commands.labelValues(server, label(operation), label(result));
        DistributionDataPoint seconds = commandSeconds.labelValues(server, label(operation));
        return nanos -> {
            count.inc();
            seconds.observe(Unit.nanosToSeconds(nanos));
        };
    }

    /** Returns what counts a sync, given its duration in nanoseconds. */
    LongConsumer syncs(String server) {
        DistributionDataPoint seconds = syncSeconds.labelValues(server);
        return nanos -> seconds.observe(Unit.nanosToSeconds(nanos));
    }

    static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
