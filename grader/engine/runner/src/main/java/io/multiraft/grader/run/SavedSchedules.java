// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.course.TestNames;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts the stored forms of the fault schedules in {@code .lab/failures}. */
final class SavedSchedules {
    private SavedSchedules() {}

    /**
     * Changes the content of such a file to today's form, and leaves all other JSON as it is. All forms have
     * {@code "format": 1}, so only the content tells them apart.
     */
    static void migrate(JsonNode file) {
        if (file instanceof ObjectNode root && root.hasNonNull("test")) {
            root.put("test", TestNames.current(root.get("test").asString("")));
        }
        JsonNode schedule = file.path("schedule");
        schedule.path("faults").forEach(SavedSchedules::migrateFault);
        if (schedule.path("workload") instanceof ObjectNode workload && workload.has("insistent")) {
            workload.set("retryCommands", workload.remove("insistent"));
        }
    }

    /** In the flat form, the fields of the effect stand directly in the fault, and three types have other names. */
    private static void migrateFault(JsonNode node) {
        if (!(node instanceof ObjectNode fault) || !fault.has("type")) {
            return;
        }
        ObjectNode effect = fault.deepCopy();
        effect.remove("atMicros");
        effect.remove("forMicros");
        switch (effect.path("type").asString("")) {
            case "hold" -> effect.put("type", "delay").put("duplicates", false);
            case "duplicate" -> effect.put("type", "delay").put("duplicates", true);
            case "noise" -> effect.put("type", "unreliable-network");
            case "when" -> migrateFault(effect.path("then"));
            default -> {}
        }
        fault.retain("atMicros", "forMicros").set("effect", effect);
    }
}
