// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.runfile;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.collect.Lists;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The first word of a line in a {@link RunFile}, and the words that may follow it. */
public enum Verb {
    SYSTEM(
            "raft|kv|config|sharded|transactions [1.." + RunFile.MAX_SERVERS + "]",
            "\\S+( [1-" + RunFile.MAX_SERVERS + "])?"),
    SNAPSHOTS("", ""),
    PUZZLE("NAME", "\\S+"),
    FROM("EVENT [TEST SEED]", "\\d{1,10}( \\S+ -?\\d{1,19})?"),
    DELIVER(Words.MESSAGE_USAGE, Words.MESSAGE),
    DROP(Words.MESSAGE_USAGE, Words.MESSAGE),
    DUPLICATE(Words.MESSAGE_USAGE, Words.MESSAGE),
    HOLD(Words.MESSAGE_USAGE, Words.MESSAGE),
    SETTLE("[NODE…]", ".*"),
    TIMEOUT("NODE [TIMER]", "\\S+( \\S+)?"),
    RUN("[1..10000]", "([1-9]\\d{0,3}|10000)?"),
    CRASH("SERVER", "\\S+"),
    RESTART("SERVER", "\\S+"),
    PARTITION("NODE…", ".+"),
    HEAL("", ""),
    PROPOSE("SERVER VALUE", "\\S+ \\S+"),
    GET("CLIENT KEY", "\\S+ \\S+"),
    PUT("CLIENT KEY VALUE", "\\S+ \\S+ \\S+"),
    APPEND("CLIENT KEY VALUE", "\\S+ \\S+ \\S+"),
    DELETE("CLIENT KEY", "\\S+ \\S+"),
    TXN("CLIENT OPERATION…", "\\S+ .+"),
    JOIN("CLIENT GID…", Words.GROUPS),
    LEAVE("CLIENT GID…", Words.GROUPS),
    MOVE("CLIENT BUCKET GID", "\\S+ \\d{1,9} \\d{1,18}"),
    QUERY("CLIENT [VERSION]", "\\S+( \\d{1,9})?");

    private static final class Words {
        static final String MESSAGE_USAGE = "FROM TO [KIND] [NUMBER]";
        static final String MESSAGE = "\\S+ \\S+( [^\\d ]\\S*)?( [1-9]\\d{0,5})?";
        static final String GROUPS = "\\S+( \\d{1,18}){1,9}";
    }

    private final String parameters;
    private final Pattern arguments;

    Verb(String parameters, String arguments) {
        this.parameters = parameters;
        this.arguments = Pattern.compile(arguments);
    }

    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** How to write a line with this verb. */
    Text advice() {
        String usage = (word() + " " + parameters).strip();
        if (this == RUN) {
            return Text.of("explore.usage-of-run", usage);
        }
        return Text.of(hasValues() ? "explore.usage-with-values" : "explore.usage", usage);
    }

    /** Whether keys or values follow, which can be any text. */
    boolean hasValues() {
        return switch (this) {
            case PROPOSE, GET, PUT, APPEND, DELETE, TXN -> true;
            default -> false;
        };
    }

    boolean accepts(List<String> words) {
        return arguments
                .matcher(String.join(" ", Lists.transform(words, word -> word.replaceAll("\\s|^$", "_"))))
                .matches();
    }

    /** Whether the line says where the run starts, and is no action. */
    boolean isHeader() {
        return compareTo(FROM) <= 0;
    }
}
