// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.table;

import io.multiraft.grader.classroom.JsonFiles;
import io.multiraft.grader.classroom.Semester;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What the last gradebook has written for an assignment or a hunt. It tells our grades on the platform from those of other people.
 *
 * @param max the points of the column
 * @param cells by the key of the student
 */
record WrittenColumn(String title, double max, SortedMap<String, Cell> cells) {
    /**
     * A cell that we have written.
     *
     * @param export the hash of the export whose cell it was to replace, so that this export gives the same gradebook again
     */
    record Cell(String text, String export) {}

    static Optional<WrittenColumn> read(Semester semester, String name) {
        return JsonFiles.read(fileOf(semester, name), WrittenColumn.class);
    }

    void write(Semester semester, String name) {
        JsonFiles.write(fileOf(semester, name), this);
    }

    private static Path fileOf(Semester semester, String name) {
        return semester.lab(Semester.assignmentOf(name))
                .store()
                .recordFolder()
                .resolve(Semester.isHunt(name) ? "hunt-gradebook.json" : "gradebook.json");
    }
}
