// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Converts a history of the key-value store to the text format {@code kv}, which {@link HistoryFile} reads. */
public final class KvHistoryFormatter {
    /**
     * In the text format, a process cannot call another operation while one is pending. So after an operation without a
     * known result, the client continues as another process, whose number is higher by this constant. The constant must
     * be higher than the number of every client.
     */
    private static final int PROCESS_NUMBER_STEP = 1_000;

    private record Line(long eventIndex, String text) {}

    private KvHistoryFormatter() {}

    /**
     * One line for each call and each return with a known result, in the order in which they happened. Values must not
     * contain line breaks.
     */
    public static List<String> lines(List<Operation<KvModel.Input, KvModel.Output>> operations) {
        List<Line> lines = new ArrayList<>();
        Map<Integer, Integer> abandonedProcesses = new HashMap<>();
        for (Operation<KvModel.Input, KvModel.Output> each : operations) {
            int process = each.client() + PROCESS_NUMBER_STEP * abandonedProcesses.getOrDefault(each.client(), 0);
            lines.add(new Line(
                    each.callIndex(), formatLine(process, "invoke", each.input(), invokedValue(each.input()))));
            if (each.isPending() || each.output().isEmpty()) {
                abandonedProcesses.merge(each.client(), 1, Integer::sum);
            } else {
                lines.add(new Line(
                        each.returnIndex(),
                        returnLine(process, each.input(), each.output().get())));
            }
        }
        return lines.stream()
                .sorted(Comparator.comparingLong(Line::eventIndex))
                .map(Line::text)
                .toList();
    }

    private static String returnLine(int process, KvModel.Input input, KvModel.Output output) {
        if (output instanceof KvModel.Refused refused) {
            return formatLine(process, "fail", input, Optional.of(refused.reason()));
        }
        String value = output instanceof KvModel.Found found ? found.value() : input.value();
        return formatLine(
                process, "ok", input, output instanceof KvModel.NoSuchKey ? Optional.empty() : Optional.of(value));
    }

    private static Optional<String> invokedValue(KvModel.Input input) {
        boolean isWrite = input.kind() == KvModel.Kind.PUT || input.kind() == KvModel.Kind.APPEND;
        return isWrite ? Optional.of(input.value()) : Optional.empty();
    }

    private static String formatLine(int process, String type, KvModel.Input input, Optional<String> value) {
        return "{:process " + process + ", :type :" + type + ", :f :"
                + input.kind().name().toLowerCase(Locale.ROOT) + ", :key \"" + input.key() + "\", :value "
                + value.map(text -> '"' + text + '"').orElse("nil") + "}";
    }
}
