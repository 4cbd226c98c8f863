// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.report;

import com.google.common.collect.Lists;
import io.multiraft.grader.load.ExceptionTrait;
import io.multiraft.grader.probe.LambdaNames;
import io.multiraft.grader.text.Argument;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Rearranges the facts about an exception: a headline with its type and place, and then a line for each detail. */
final class CrashText {

    private static final Pattern PACKAGE = Pattern.compile("^([a-z]\\w*\\.)+(?=[A-Z])");

    private CrashText() {}

    /** Empty unless the facts are about an exception with a known place. */
    static Optional<List<Text>> lines(Text facts) {
        boolean isOfNode = facts.is(ExceptionTrait.THROWN_BY_NODE);
        Optional<Text> exception = facts.partsWith(ExceptionTrait.EXCEPTION).findFirst();
        Optional<Object> type = exception.flatMap(text -> valueOf(text, "type"));
        Optional<Object> frame = exception.flatMap(text -> valueOf(text, "frame"));
        if (!facts.is(ExceptionTrait.THROWN) || type.isEmpty() || frame.isEmpty()) {
            return Optional.empty();
        }
        Object actor = isOfNode ? facts.values().get(0) : Text.of("report.crash-of-code");
        List<Text> lines = new ArrayList<>();
        Optional<Object> message = exception
                .get()
                .partsWith(ExceptionTrait.TYPE_AND_MESSAGE)
                .findFirst()
                .map(thrown -> thrown.values().get(1));
        if (message.orElse(null) instanceof Text objection && isOfTest(objection)) {
            Text call = Text.of("report.crash-in-test", actor, shortName(frame.get()));
            lines.add(Text.sentences(call, objection.capitalized().asSentence()));
        } else {
            lines.add(Text.of("report.crash", actor, shortName(type.get()), shortName(frame.get())));
            message.ifPresent(words -> lines.add(Text.of("report.crash-message", words)));
        }
        exception
                .get()
                .partsWith(ExceptionTrait.PLACE_AND_CALLERS)
                .forEach(place ->
                        lines.add(Text.of("report.crash-callers", place.values().get(1))));
        for (Text cause : Lists.reverse(facts.partsWith(ExceptionTrait.CAUSE).toList())) {
            lines.add(Text.of(
                    "report.crash-cause", cause.values().get(1), cause.values().get(2)));
        }
        if (isOfNode) {
            lines.add(Text.of("report.crash-activity", actor, facts.values().get(2)));
        }
        return Optional.of(lines);
    }

    /** Whether a callback of the test has thrown. Only then does the message come from the catalogue. */
    private static boolean isOfTest(Text message) {
        return message.parts().anyMatch(part -> !part.is(ExceptionTrait.UNREADABLE_MESSAGE));
    }

    private static Optional<Object> valueOf(Text text, String name) {
        return text.arguments().stream()
                .filter(argument -> argument.name().equals(name))
                .map(Argument::value)
                .findFirst();
    }

    /** A class or a frame without its package. A lambda gets the name of the method that contains it. */
    private static String shortName(Object name) {
        return LambdaNames.withoutLambda(PACKAGE.matcher(name.toString()).replaceFirst(""));
    }
}
