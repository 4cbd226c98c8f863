// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.text.Text;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import tools.jackson.databind.JsonNode;

/**
 * A fault schedule that makes a test fail, as stored in {@code .lab/failures}.
 *
 * @param format version of the file format: 1
 * @param test name of the failed test
 * @param property violated property
 * @param message facts about the violation
 */
public record StoredSchedule(int format, String test, Property property, String message, Schedule schedule) {
    static final int FORMAT = 1;

    /**
     * Reads a file in any of the stored forms.
     *
     * @throws IllegalArgumentException if it is no such file; the message is a line for the user
     */
    public static StoredSchedule read(Path file) {
        try {
            JsonNode json = Json.parse(TextFile.read(file), JsonNode.class);
            if (json.path("format").asInt(0) > FORMAT) {
                throw new IllegalArgumentException(Text.format("run.newer-schedule", file));
            } else if (!json.path("schedule").isObject()) {
                throw new IllegalArgumentException(Text.format("run.schedule-missing", file));
            }
            SavedSchedules.migrate(json);
            return Json.parse(json.toString(), StoredSchedule.class);
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException(Text.format(
                    "run.no-schedule",
                    file,
                    e.getCause().getMessage().lines().findFirst().orElse("")));
        }
    }
}
