// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node.port;

import io.multiraft.node.LayerContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The timers of a node that have not fired yet. A timer is set and cancelled under a <i>key</i>, which includes its
 * {@linkplain LayerContext layer}. Outside of the node it has a <i>name</i>: the one that its layer has chosen, unless a
 * timer of another layer has that name already.
 */
final class TimerTable {
    /** Names are limited, because traces and diagrams repeat the name each time the timer fires. */
    private static final int MAX_NAME_LENGTH = 1_000;

    /** The result of {@code Object.toString}, for a class in a package or an array. */
    private static final Pattern IDENTITY =
            Pattern.compile("(?:(?:io\\.multiraft|java|com\\.google)\\.[\\w.$/;]+|\\[[BCDFIJSZ])@\\p{XDigit}+");

    private record Timer(String key, Runnable task) {}

    private final Map<String, Timer> byName = new HashMap<>();
    private final Map<String, String> namesByKey = new HashMap<>();

    /** Sets or replaces a timer, and returns its name. */
    String set(String key, Runnable task) {
        Objects.requireNonNull(task, "task");
        String name = namesByKey.computeIfAbsent(key, this::freeName);
        byName.put(name, new Timer(key, task));
        return name;
    }

    /** Cancels a timer, and returns its name; null if it is not set. */
    String cancel(String key) {
        String name = namesByKey.remove(key);
        byName.remove(name);
        return name;
    }

    /** Runs the task of a timer, unless the timer has been cancelled. */
    void fire(String name) {
        Timer timer = byName.remove(name);
        if (timer != null) {
            namesByKey.remove(timer.key());
            timer.task().run();
        }
    }

    private String freeName(String key) {
        String name = LayerContext.chosenName(key);
        if (name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "the name of a timer must have at most " + MAX_NAME_LENGTH + " characters");
        } else if (name.indexOf('@') >= 0 && IDENTITY.matcher(name).find()) {
            throw new IllegalArgumentException("the name of a timer contains the identity of an object, which differs"
                    + " from run to run; use a number instead, such as a counter");
        }
        while (byName.containsKey(name)) {
            name += " (" + layerOf(key) + ")";
        }
        return name;
    }

    private static String layerOf(String key) {
        int end = key.indexOf(LayerContext.SEPARATOR);
        return end < 0 ? "node" : LayerContext.chosenName(key.substring(end + 1));
    }
}
