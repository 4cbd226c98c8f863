// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Describes a schedule for people. */
public final class ScheduleText {
    private ScheduleText() {}

    /** Returns a line for the servers and their network, then a line for each fault, ordered by start time. */
    public static List<String> of(Schedule schedule) {
        List<String> lines = new ArrayList<>();
        lines.add(schedule.nodes()
                + (schedule.nodes() == 1 ? " server; " : " servers; ")
                + network(schedule.network())
                + (schedule.faults().isEmpty() ? "; no faults" : ""));
        schedule.faults().stream()
                .sorted(Comparator.comparingLong(Fault::atMicros))
                .forEach(fault -> lines.add("at " + formatTime(fault.atMicros()) + " "
                        + fault.effect().describe(fault.forMicros())));
        return lines;
    }

    private static String network(NetworkModel network) {
        if (network.equals(NetworkModel.RELIABLE)) {
            return "reliable network";
        }
        List<String> properties = new ArrayList<>();
        properties.add("delays up to " + formatTime(Math.max(network.delayMaxMicros(), network.slowMaxMicros())));
        if (network.lossPermille() > 0) {
            properties.add(percent(network.lossPermille()) + " of messages lost");
        }
        if (network.duplicatePermille() > 0) {
            properties.add(percent(network.duplicatePermille()) + " duplicated");
        }
        return "unreliable network (" + String.join(", ", properties) + ")";
    }

    /** Describes selectors of nodes, see {@link Effect}. */
    static String names(List<String> selectors) {
        return selectors.stream().map(ScheduleText::name).collect(Collectors.joining(", "));
    }

    private static String name(String selector) {
        return switch (selector) {
            case "all" -> "all nodes";
            case "leader" -> "the leader";
            case "subject" -> "that node";
            case "!leader", "!subject" -> "all other nodes";
            default -> selector.startsWith("!") ? "all nodes except " + selector.substring(1) : selector;
        };
    }

    static String formatTime(long micros) {
        return micros < 10_000
                ? String.format(Locale.ROOT, "%.1f ms", micros / 1e3)
                : String.format(Locale.ROOT, "%.2f s", micros / 1e6);
    }

    static String percent(int permille) {
        return permille % 10 == 0 ? permille / 10 + " %" : String.format(Locale.ROOT, "%.1f %%", permille / 10.0);
    }
}
