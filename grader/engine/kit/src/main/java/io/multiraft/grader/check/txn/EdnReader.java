// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.txn;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Lists;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the maps of a Jepsen history, which follow each other or are in one vector. Other collections become lists,
 * and anything else stays the string that it is written as. Tags are ignored: histories contain printed Clojure objects
 * that are not valid EDN.
 */
final class EdnReader {
    private static final int MAX_DEPTH = 100;
    private static final String OPENING = "([{";
    private static final String CLOSING = ")]}";
    private static final Pattern TOKEN = Pattern.compile(
            "[\\s\\h,]++|;[^\\n]*+|#[{_]|\"(?:[^\"\\\\]++|\\\\.)*+\"|\\\\.\\w*+|[^\\s\\h,;\"()\\[\\]{}]++|.",
            Pattern.DOTALL);
    private static final Pattern IGNORED = Pattern.compile("[\\s\\h,;]|#(?![{_#])");

    private final Matcher tokens;
    private int line = 1;
    private int lineOfMap = 1;

    EdnReader(String text) {
        this.tokens = TOKEN.matcher(text);
    }

    /** The line in which the current map begins. */
    int line() {
        return lineOfMap;
    }

    void forEachMap(Consumer<Map<?, ?>> action) {
        String token = nextToken(0);
        String end = token.equals("[") ? "]" : token.equals("(") ? ")" : "";
        for (token = end.isEmpty() ? token : nextToken(0); !token.equals(end); token = nextToken(0)) {
            lineOfMap = line;
            require(token.equals("{"));
            action.accept((Map<?, ?>) value(token, 0));
        }
        require(end.isEmpty() || nextToken(0).isEmpty());
    }

    /** Empty at the end of the text. */
    private String nextToken(int depth) {
        require(depth < MAX_DEPTH);
        while (tokens.find()) {
            String token = tokens.group();
            line += CharMatcher.is('\n').countIn(token);
            if (token.equals("#_")) {
                value(nextToken(depth + 1), depth + 1);
            } else if (!IGNORED.matcher(token).lookingAt()) {
                return token;
            }
        }
        return "";
    }

    private Object value(String token, int depth) {
        require(!token.isEmpty() && !CLOSING.contains(token) && !token.equals("\""));
        int bracket = OPENING.indexOf(token.equals("#{") ? "{" : token);
        if (bracket < 0) {
            return token;
        }
        String end = CLOSING.substring(bracket, bracket + 1);
        List<Object> items = new ArrayList<>();
        for (String next = nextToken(depth); !next.equals(end); next = nextToken(depth)) {
            items.add(value(next, depth + 1));
        }
        if (!token.equals("{")) {
            return items;
        }
        require(items.size() % 2 == 0);
        Map<Object, Object> map = new HashMap<>();
        Lists.partition(items, 2).forEach(pair -> map.put(pair.get(0), pair.get(1)));
        return map;
    }

    private static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException(Text.format("txn-history.not-edn"));
        }
    }
}
