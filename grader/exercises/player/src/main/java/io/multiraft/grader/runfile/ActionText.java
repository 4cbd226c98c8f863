// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.multiraft.grader.describe.RunNames;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** Describes an action in the words of the page's buttons. */
final class ActionText {
    private ActionText() {}

    static String of(Line line) {
        String names = String.join(" ", line.arguments());
        return switch (line.verb()) {
            case DELIVER, DROP, DUPLICATE, HOLD -> ofMessage(line);
            case SETTLE ->
                names.isEmpty() ? Text.format("explore.ui.settle") : Text.format("explore.ui.settle-among", names);
            case TIMEOUT -> ofTimeout(line);
            case RUN -> ofRun(line);
            case CRASH -> Text.format("explore.ui.crash") + " " + names;
            case RESTART -> Text.format("explore.ui.restart") + " " + names;
            case PARTITION -> Text.format("explore.ui.partition", names);
            case HEAL -> Text.format("explore.ui.heal");
            case MOVE -> withActor(line, Text.format("page.ui.move", line.argument(1), line.argument(2)));
            case JOIN, LEAVE -> ofCommand(line, gid -> "g" + gid);
            case PROPOSE, GET, PUT, APPEND, DELETE, TXN, QUERY ->
                ofCommand(line, operand -> RunNames.word(ByteString.copyFromUtf8(operand)));
            case SYSTEM, SNAPSHOTS, PUZZLE, FROM -> line.text();
        };
    }

    private static String ofMessage(Line line) {
        Optional<String> kind = line.optional(2).filter(word -> !Character.isDigit(word.charAt(0)));
        Text noun = Text.of("explore.ui.kind-message");
        if (kind.isPresent()) {
            noun = Text.of(kind.get().endsWith("reply") ? "explore.ui.kind-reply" : "explore.ui.kind-request");
        }
        return Text.format("explore.ui.explained-" + line.verb().word(), line.argument(0), noun, line.argument(1));
    }

    /** Only the timers of the reference and of the given code have words of their own. */
    private static String ofTimeout(Line line) {
        if (line.optional(1).isEmpty()) {
            return withActor(line, Text.format("explore.ui.next-timer"));
        }
        String timer = line.argument(1);
        String key = "explore.ui.timer." + timer.substring(timer.lastIndexOf('/') + 1);
        return Catalogue.find(key).isPresent() ? withActor(line, Text.format(key)) : line.text();
    }

    private static String ofRun(Line line) {
        if (line.arguments().isEmpty()) {
            return Text.format("explore.ui.until-change");
        }
        BigDecimal seconds = new BigDecimal(line.argument(0)).divide(BigDecimal.valueOf(1_000));
        return Text.format("explore.ui.explained-run", seconds.toPlainString());
    }

    private static String ofCommand(Line line, UnaryOperator<String> nameOfOperand) {
        StringJoiner words = new StringJoiner(" ").add(line.verb().word());
        for (String operand : Iterables.skip(line.arguments(), 1)) {
            words.add(nameOfOperand.apply(operand));
        }
        return withActor(line, words.toString());
    }

    private static String withActor(Line line, String words) {
        return Text.format("page.ui.event-of", line.argument(0), words);
    }
}
