// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes a schedule for people. */
public final class ScheduleText {
    private static final Pattern ROLE_IN_GROUP = Pattern.compile("(?<group>\\w+)-(?<role>leader|followers)");

    private ScheduleText() {}

    /** A virtual time as findings state it: in seconds with three decimals, without the unit. */
    public static String seconds(long micros) {
        return String.format(Locale.ROOT, "%.3f", micros / 1e6);
    }

    /** Returns a line for the servers and their network, then a line for each fault, ordered by start time. */
    public static List<Text> lines(Schedule schedule) {
        Text setup = Text.of("sim.setup", schedule.nodes(), network(schedule.network()));
        if (schedule.workload(Schedule.CLIENT_RESTARTS, 0) != 0) {
            setup = Text.of("sim.client-restarts", setup);
        }
        Stream<Text> faults = schedule.faults().stream()
                .sorted(Comparator.comparingLong(Fault::atMicros))
                .map(fault ->
                        Text.of("sim.fault", formatTime(fault.atMicros()), of(fault.effect(), fault.forMicros())));
        List<Text> lines = new ArrayList<>(faults.toList());
        if (schedule.workload(Schedule.LASTING_FAULTS, 0) != 0) {
            lines.add(Text.of("sim.fault", formatTime(schedule.faultsEndMicros()), Text.of("sim.lasting-faults")));
        }
        lines.add(0, lines.isEmpty() ? Text.of("sim.no-faults", setup) : setup);
        return lines;
    }

    /** Describes an effect that lasts for {@code forMicros}, in the imperative. */
    private static Text of(Effect effect, long forMicros) {
        Text time = formatTime(forMicros);
        return switch (effect) {
            case Effect.Cut cut ->
                Text.of(cut.bothWays() ? "sim.separate" : "sim.cut-links", names(cut.from()), names(cut.to()), time);
            case Effect.Crash crash -> Text.of("sim.crash", names(crash.nodes()), time);
            case Effect.Pause pause -> Text.of("sim.pause", names(pause.nodes()), time);
            case Effect.ClockRate clock ->
                Text.of("sim.clock-rate", names(clock.nodes()), percent(clock.permille()), time);
            case Effect.SlowDisk disk ->
                Text.of("sim.slow-disk", names(disk.nodes()), formatTime(disk.syncMicros()), time);
            case Effect.UnreliableNetwork noise ->
                Text.of(
                        "sim.make-unreliable",
                        time,
                        percent(noise.lossPermille()),
                        percent(noise.duplicatePermille()),
                        percent(noise.slowPermille()),
                        formatTime(noise.slowMaxMicros()));
            case Effect.Delay delay -> of(delay);
            case Effect.When when -> of(when, time);
        };
    }

    private static Text of(Effect.Delay delay) {
        Text messages = delay.count() == 1
                ? Text.of(delay.replies() ? "sim.next-reply" : "sim.next-request", delay.method())
                : Text.of(delay.replies() ? "sim.next-replies" : "sim.next-requests", delay.count(), delay.method());
        String key = delay.duplicates() ? "sim.duplicate" : "sim.delay";
        return Text.of(key, messages, names(delay.from()), names(delay.to()), formatTime(delay.delayMicros()));
    }

    private static Text of(Effect.When when, Text time) {
        Text events = when.skip() == 0
                ? Text.of("sim.next-event", when.event())
                : Text.of("sim.next-events", when.skip() + 1, when.event());
        Text effect = of(when.fault().effect(), when.fault().forMicros());
        return when.fault().atMicros() == 0
                ? Text.of("sim.wait-then", time, events, effect)
                : Text.of(
                        "sim.wait-later", time, events, formatTime(when.fault().atMicros()), effect);
    }

    private static Text network(NetworkModel network) {
        if (network.equals(NetworkModel.RELIABLE)) {
            return Text.of("sim.reliable-network");
        }
        return Text.of(
                "sim.unreliable-network",
                Text.list(List.of(
                        Text.of("sim.delays", formatTime(Math.max(network.delayMaxMicros(), network.slowMaxMicros()))),
                        network.lossPermille() > 0
                                ? Text.of("sim.share-lost", percent(network.lossPermille()))
                                : Text.EMPTY,
                        network.duplicatePermille() > 0
                                ? Text.of("sim.share-duplicated", percent(network.duplicatePermille()))
                                : Text.EMPTY)));
    }

    /** Describes selectors of nodes, see {@link Effect}. */
    private static Text names(List<String> selectors) {
        return Text.list(selectors.stream().map(ScheduleText::name).toList());
    }

    private static Text name(String selector) {
        Matcher role = ROLE_IN_GROUP.matcher(selector);
        if (role.matches()) {
            return Text.of("sim.role-in-group", name(role.group("role")), name(role.group("group")));
        }
        return switch (selector) {
            case "all" -> Text.of("sim.all-nodes");
            case "leader" -> Text.of("sim.the-leader");
            case "followers" -> Text.of("sim.the-followers");
            case "clients" -> Text.of("sim.the-clients");
            case "groups" -> Text.of("sim.all-groups");
            case "config" -> Text.of("sim.the-config-servers");
            case "subject" -> Text.of("sim.that-node");
            case "!leader", "!subject" -> Text.of("sim.other-nodes");
            default ->
                selector.startsWith("!")
                        ? Text.of("sim.all-except", name(selector.substring(1)))
                        : Text.verbatim(selector);
        };
    }

    private static Text formatTime(long micros) {
        return micros < 10_000
                ? Text.of("sim.millis", String.format(Locale.ROOT, "%.1f", micros / 1e3))
                : Text.of("sim.seconds", String.format(Locale.ROOT, "%.2f", micros / 1e6));
    }

    private static String percent(int permille) {
        return permille % 10 == 0 ? permille / 10 + " %" : String.format(Locale.ROOT, "%.1f %%", permille / 10.0);
    }
}
