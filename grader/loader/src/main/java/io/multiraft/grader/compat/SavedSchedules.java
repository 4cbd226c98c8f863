// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Reads the fault schedules that earlier releases have saved in {@code .lab/failures}. */
public final class SavedSchedules {
    private SavedSchedules() {}

    /**
     * Changes the content of such a file to today's form, and leaves all other JSON as it is. Both releases have
     * written {@code "format": 1}, so only the content tells them apart.
     */
    public static void migrate(JsonNode file) {
        JsonNode schedule = file.path("schedule");
        schedule.path("faults").forEach(SavedSchedules::migrateFault);
        if (schedule.path("workload") instanceof ObjectNode workload && workload.has("insistent")) {
            workload.set("retryCommands", workload.remove("insistent"));
        }
    }

    /** In ebe42e8, the fields of the effect stood directly in the fault, and three types had other names. */
    private static void migrateFault(JsonNode node) {
        if (!(node instanceof ObjectNode fault) || !fault.has("type")) {
            return;
        }
        ObjectNode effect = fault.deepCopy();
        effect.remove("atMicros");
        effect.remove("forMicros");
        switch (effect.path("type").asText()) {
            case "hold" -> effect.put("type", "delay").put("duplicates", false);
            case "duplicate" -> effect.put("type", "delay").put("duplicates", true);
            case "noise" -> effect.put("type", "unreliable-network");
            case "when" -> migrateFault(effect.path("then"));
            default -> {}
        }
        fault.retain("atMicros", "forMicros").set("effect", effect);
    }
}
