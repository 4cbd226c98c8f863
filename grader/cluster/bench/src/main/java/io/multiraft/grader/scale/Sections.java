// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.scale;

import static io.multiraft.grader.scale.Chart.number;

import io.multiraft.grader.scale.Chart.Line;
import io.multiraft.grader.scale.Chart.Point;
import io.multiraft.grader.scale.Chart.Style;
import io.multiraft.grader.scale.ScaleReport.Run;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Puts the results of the experiments into tables, charts and sentences. */
record Sections(ScaleReport report) {
    /** A real speed-up agrees with the predicted one if they differ by at most this percentage. */
    private static final int TOLERANCE_PERCENT = 20;

    /** One for each experiment that has a result. */
    List<Section> all() {
        return Stream.of(
                        Optional.of(report.runs())
                                .filter(runs -> !runs.isEmpty())
                                .map(this::uniform),
                        Optional.ofNullable(report.skewed()).map(this::skewed),
                        Optional.ofNullable(report.shared()).map(this::shared),
                        Optional.ofNullable(report.join()).map(this::join))
                .flatMap(Optional::stream)
                .toList();
    }

    static Text title(Experiment experiment) {
        return Text.of("scale.title." + experiment.label());
    }

    /** The sentences before the sections. */
    Text introduction() {
        Settings settings = report.settings();
        String diskRate = number(settings.costs().diskBytesPerSecond() / 1e3, 0);
        List<String> implementations =
                report.layers().values().stream().distinct().toList();
        Text code = Text.list(
                implementations.size() == 1 ? implementations : report.layers().entrySet());
        return Text.sentences(
                settings.real() ? Text.of("scale.real", diskRate) : Text.of("scale.simulated", settings.seed()),
                Text.of("scale.workload", Load.VALUE_BYTES),
                Text.of("scale.code", code));
    }

    /** The sentence after the sections. */
    Text conclusion() {
        return report.problem() != null
                ? report.problem()
                : Text.of("scale.linearizable", number(report.checkedCommands(), 0));
    }

    // ---- 1: uniform keys -------------------------------------------------------------------------------------------

    private Section uniform(List<Run> runs) {
        List<Run> predicted = report.predicted();
        List<Column> columns = new ArrayList<>(List.of(
                groups(runs),
                Column.of(Text.of("scale.column.clients"), runs, run -> number(run.clients(), 0)),
                throughput(Text.of("scale.column.throughput"), runs),
                Column.of(Text.of("scale.column.p99"), runs, run -> number(run.p99Millis(), 1)),
                speedUp(Text.of("scale.column.speed-up"), runs)));
        List<Line> lines = new ArrayList<>();
        lines.add(line(Text.of("scale.line.cluster"), Style.FIRST, runs));
        if (predicted == null) {
            columns.add(bottleneck(runs));
        } else {
            columns.add(speedUp(Text.of("scale.column.predicted-speed-up"), predicted));
            columns.add(throughput(Text.of("scale.column.predicted-throughput"), predicted));
            lines.add(line(Text.of("scale.line.predicted"), Style.SECOND, predicted));
        }
        lines.add(proportional(runs));
        return new Section(
                title(Experiment.UNIFORM),
                Text.of(
                        "scale.uniform.setup",
                        number(report.settings().buckets(), 0),
                        report.settings().clientsPerGroup()),
                Column.rows(columns),
                List.of(growthChart(Experiment.UNIFORM, Text.of("scale.uniform.chart"), lines)),
                Text.sentences(
                        growth(runs),
                        predicted == null ? limit(runs.getLast()) : agreement(runs, predicted),
                        moreClients()));
    }

    private static Text growth(List<Run> runs) {
        Run last = runs.getLast();
        return runs.size() == 1
                ? Text.EMPTY
                : Text.of(
                        "scale.growth",
                        last.groups(),
                        number(last.speedUp(), 1),
                        runs.get(0).groups());
    }

    private static Text limit(Run run) {
        ScaleReport.Bottleneck busiest = run.bottleneck();
        return Text.sentences(
                run.groups() == 1 ? Text.EMPTY : Text.of("scale.busiest-group", percent(run.busiestGroupShare())),
                busiest.leaders() > 0
                        ? Text.of("scale.limit.leader", device(busiest), busiest.busyPercent())
                        : Text.of("scale.limit.follower", device(busiest), busiest.busyPercent()));
    }

    private Text moreClients() {
        Run run = report.moreClients();
        return run == null
                ? Text.EMPTY
                : Text.of("scale.more-clients", number(run.clients(), 0), number(run.opsPerSecond(), 0));
    }

    private static Text agreement(List<Run> runs, List<Run> predicted) {
        long percent = Math.round(100
                * IntStream.range(0, runs.size())
                        .mapToDouble(i -> Math.abs(
                                runs.get(i).speedUp() / predicted.get(i).speedUp() - 1))
                        .max()
                        .orElseThrow());
        return Text.sentences(
                runs.size() == 1 ? Text.EMPTY : Text.of("scale.difference", percent),
                percent <= TOLERANCE_PERCENT ? Text.of("scale.limit.disk") : Text.of("scale.limit.computer"));
    }

    // ---- 2: skewed keys --------------------------------------------------------------------------------------------

    private Section skewed(ScaleReport.Skewed skewed) {
        List<Run> before = skewed.runs();
        List<Run> after = skewed.afterMoves();
        Text share = Text.of("scale.column.busiest-group");
        List<Column> columns = List.of(
                groups(before),
                throughput(Text.of("scale.column.throughput"), before),
                Column.of(share, before, run -> percent(run.busiestGroupShare()) + "%"),
                throughput(Text.of("scale.column.after-moves"), after),
                Column.of(share, after, run -> percent(run.busiestGroupShare()) + "%"));
        List<Line> lines = List.of(
                line(Text.of("scale.line.as-assigned"), Style.FIRST, before),
                line(Text.of("scale.line.after-moves"), Style.SECOND, after),
                proportional(before));
        return new Section(
                title(Experiment.SKEWED),
                Text.of("scale.skewed.setup", percent(skewed.hottestBucketShare())),
                Column.rows(columns),
                List.of(growthChart(Experiment.SKEWED, Text.of("scale.skewed.chart"), lines)),
                Text.of("scale.skewed.limit", number(1 / skewed.hottestBucketShare(), 1)));
    }

    // ---- 3: shared machines ----------------------------------------------------------------------------------------

    private Section shared(ScaleReport.Shared shared) {
        List<Column> columns = List.of(
                groups(shared.spread()),
                throughput(Text.of("scale.column.spread"), shared.spread()),
                bottleneck(shared.spread()),
                throughput(Text.of("scale.column.crowded"), shared.crowded()),
                bottleneck(shared.crowded()));
        List<Line> lines = List.of(
                line(Text.of("scale.line.spread"), Style.FIRST, shared.spread()),
                line(Text.of("scale.line.crowded"), Style.SECOND, shared.crowded()));
        Run spread = shared.spread().getLast();
        Run crowded = shared.crowded().getLast();
        int machines = report.settings().machines();
        return new Section(
                title(Experiment.SHARED),
                Text.of("scale.shared.setup", machines, number(spread.clients(), 0)),
                Column.rows(columns),
                List.of(growthChart(Experiment.SHARED, Text.of("scale.shared.chart", machines), lines)),
                Text.of(
                        "scale.shared.limit",
                        spread.groups(),
                        number((double) spread.opsPerSecond() / Math.max(1, crowded.opsPerSecond()), 1)));
    }

    // ---- 4: a group joins ------------------------------------------------------------------------------------------

    private Section join(ScaleReport.Join join) {
        Text moving = Text.of("scale.line.moving");
        Text other = Text.of("scale.line.other");
        List<List<Object>> table = List.of(
                List.of("", Text.of("scale.column.count"), Text.of("scale.column.slowest")),
                List.of(moving, join.moving().count(), number(join.moving().slowestMillis(), 0)),
                List.of(other, join.other().count(), number(join.other().slowestMillis(), 0)));
        List<Chart.Mark> marks = List.of(
                new Chart.Mark(Text.of("scale.mark.joins"), join.joinMillis()),
                new Chart.Mark(Text.of("scale.mark.leaves"), join.leaveMillis()));
        Text time = Text.of("scale.axis.time");
        Function<ToDoubleFunction<ScaleReport.Slice>, List<Line>> lines = value -> List.of(
                new Line(other, Style.FIRST, course(join.other(), value)),
                new Line(moving, Style.SECOND, course(join.moving(), value)));
        return new Section(
                title(Experiment.JOIN),
                Text.of("scale.join.setup", join.groups()),
                table,
                List.of(
                        new Chart(
                                "scale-join",
                                withMethod(Text.of("scale.join.chart")),
                                time,
                                List.of(),
                                lines.apply(ScaleReport.Slice::opsPerSecond),
                                marks),
                        new Chart(
                                "scale-join-latency",
                                withMethod(Text.of("scale.join.latency-chart")),
                                time,
                                List.of(),
                                lines.apply(slice -> Objects.requireNonNullElse(slice.p99Millis(), Double.NaN)),
                                marks)),
                interruption(join));
    }

    private static List<Point> course(ScaleReport.Buckets buckets, ToDoubleFunction<ScaleReport.Slice> value) {
        return buckets.slices().stream()
                .map(slice -> new Point(slice.atMillis(), value.applyAsDouble(slice)))
                .toList();
    }

    private static Text interruption(ScaleReport.Join join) {
        if (join.moving().count() == 0) {
            return Text.of("scale.join.nothing-moved");
        }
        List<Long> rates = join.other().slices().stream()
                .map(ScaleReport.Slice::opsPerSecond)
                .toList();
        return Text.sentences(
                Text.of("scale.join.limit"),
                Text.of("scale.join.others", number(Collections.min(rates), 0), number(rates.get(0), 0)));
    }

    // ---- columns and lines -----------------------------------------------------------------------------------------

    private record Column(Text heading, List<?> cells) {
        static Column of(Text heading, List<Run> runs, Function<Run, Object> cell) {
            return new Column(heading, runs.stream().map(cell).toList());
        }

        static List<List<Object>> rows(List<Column> columns) {
            return IntStream.rangeClosed(0, columns.get(0).cells().size())
                    .mapToObj(row -> columns.stream()
                            .<Object>map(column ->
                                    row == 0 ? column.heading() : column.cells().get(row - 1))
                            .toList())
                    .toList();
        }
    }

    private static Column groups(List<Run> runs) {
        return Column.of(Text.of("scale.column.groups"), runs, Run::groups);
    }

    private static Column throughput(Text heading, List<Run> runs) {
        return Column.of(heading, runs, run -> number(run.opsPerSecond(), 0));
    }

    private static Column speedUp(Text heading, List<Run> runs) {
        return Column.of(heading, runs, run -> number(run.speedUp(), 2));
    }

    private static Column bottleneck(List<Run> runs) {
        return Column.of(
                Text.of("scale.column.bottleneck"),
                runs,
                run -> Text.of(
                        "scale.busy", device(run.bottleneck()), run.bottleneck().busyPercent()));
    }

    private static Text device(ScaleReport.Bottleneck bottleneck) {
        return Text.of("scale.device." + bottleneck.device().label());
    }

    private static String percent(double share) {
        return number(100 * share, share < 0.1 ? 1 : 0);
    }

    private Chart growthChart(Experiment experiment, Text title, List<Line> lines) {
        List<Double> ticks =
                report.settings().groups().stream().map(Integer::doubleValue).toList();
        return new Chart(
                "scale-" + experiment.label(),
                withMethod(title),
                Text.of("scale.axis.groups"),
                ticks,
                lines,
                List.of());
    }

    /** A chart may be shown without its page, so its title says how it was made. */
    private Text withMethod(Text title) {
        return Text.of(report.settings().real() ? "scale.chart.real" : "scale.chart.simulated", title);
    }

    private static Line line(Text label, Style style, List<Run> runs) {
        return new Line(
                label,
                style,
                runs.stream()
                        .map(run -> new Point(run.groups(), run.opsPerSecond()))
                        .toList());
    }

    private static Line proportional(List<Run> runs) {
        double perGroup = (double) runs.get(0).opsPerSecond() / runs.get(0).groups();
        int last = runs.getLast().groups();
        return new Line(
                Text.of("scale.line.proportional"),
                Style.GUIDE,
                List.of(new Point(0, 0), new Point(last, last * perGroup)));
    }
}
