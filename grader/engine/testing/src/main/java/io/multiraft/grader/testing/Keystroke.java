// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A key with its modifiers, as the DevTools protocol wants it. */
record Keystroke(String key, int modifiers) {
    /** In the order of their bits. */
    private static final List<String> MODIFIERS = List.of("Alt+", "Control+", "Meta+", "Shift+");

    private static final int SHIFT = 8;

    /** Without the code of a key, the browser tells the page about it, but does not act on it itself. */
    private static final Map<String, Integer> CODES = Map.ofEntries(
            Map.entry("Backspace", 8),
            Map.entry("Tab", 9),
            Map.entry("Enter", 13),
            Map.entry("Shift", 16),
            Map.entry("Escape", 27),
            Map.entry(" ", 32),
            Map.entry("PageUp", 33),
            Map.entry("PageDown", 34),
            Map.entry("End", 35),
            Map.entry("Home", 36),
            Map.entry("ArrowLeft", 37),
            Map.entry("ArrowUp", 38),
            Map.entry("ArrowRight", 39),
            Map.entry("ArrowDown", 40),
            Map.entry("Delete", 46));

    /** Reads a name such as {@code n}, {@code Escape} or {@code Shift+Enter}. */
    static Keystroke parse(String name) {
        for (int bit = 0; bit < MODIFIERS.size(); bit++) {
            if (name.startsWith(MODIFIERS.get(bit))) {
                Keystroke rest = parse(name.substring(MODIFIERS.get(bit).length()));
                return new Keystroke(rest.key, rest.modifiers | 1 << bit);
            }
        }
        if (name.codePointCount(0, name.length()) != 1 && !CODES.containsKey(name)) {
            throw new IllegalArgumentException("unknown key: " + name);
        }
        return new Keystroke(name, 0);
    }

    /** The parameters of {@code Input.dispatchKeyEvent}; {@code type} is keyDown or keyUp. */
    Map<String, Object> event(String type) {
        int code = key.matches("[a-zA-Z0-9]") ? Character.toUpperCase(key.charAt(0)) : CODES.getOrDefault(key, 0);
        Map<String, Object> event =
                new HashMap<>(Map.of("type", type, "key", key, "modifiers", modifiers, "windowsVirtualKeyCode", code));
        String text = key.equals("Enter") ? "\r" : key;
        if (type.equals("keyDown") && (modifiers & ~SHIFT) == 0 && text.codePointCount(0, text.length()) == 1) {
            event.put("text", text);
        }
        return event;
    }
}
