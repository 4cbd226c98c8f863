// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Brings a data directory of an earlier format up to date, one format at a time.
 *
 * <p>A kill at any moment loses nothing. The writes of a step are a single commit, which is atomic. Only then does
 * the {@link FormatFile} record that the step is complete, so a step may run twice, and must be idempotent. The node
 * does not start before the last step is complete.
 */
final class Migrations {
    /** The format that this program writes. */
    static final int CURRENT_FORMAT = 8;

    /**
     * In earlier formats, an old version of a key can be on a higher level of LevelDB than the newest one, or can get
     * there. Their tables are merged before the first read, and thus before all steps.
     */
    static final int FIRST_FORMAT_WITH_ORDERED_TABLES = 8;

    /** One step for each format that a release has written, oldest first. Formats 1, 2 and 4 were never released. */
    static final List<Step> STEPS = List.of(
            new Step(3, 5, Format3Migration::apply),
            new Step(5, 6, IdentityRecord::migrate),
            // nothing changes, but a program that knows only format 6 would skip the transactions in a log
            new Step(6, 7, (directory, storage) -> {}),
            // a program that knows only format 7 would take the pointers into value files for values
            new Step(7, 8, (directory, storage) -> {}));

    /** Turns data of the format {@code from} into data of the format {@code to}. */
    record Step(int from, int to, Change change) {}

    /** The work of a {@link Step}. Its writes to the storage are committed afterwards. */
    @FunctionalInterface
    interface Change {
        void apply(DataDirectory directory, LevelDbStorage storage) throws IOException;
    }

    private Migrations() {}

    /** Whether this program can open a directory of {@code format}. */
    static boolean canOpen(int format) {
        return format == CURRENT_FORMAT || STEPS.stream().anyMatch(step -> step.from() == format);
    }

    /** Makes older programs refuse the directory. Must be called before the storage writes to it for the first time. */
    static void begin(DataDirectory directory) throws IOException {
        if (directory.dataFormat() != CURRENT_FORMAT) {
            directory.setDataFormat(directory.dataFormat());
        }
    }

    /**
     * Executes those of {@code steps} that the directory still needs.
     *
     * @param notices receives one line if the directory was migrated
     */
    static void run(List<Step> steps, DataDirectory directory, LevelDbStorage storage, Consumer<String> notices)
            throws IOException {
        int oldFormat = directory.dataFormat();
        for (Step step : steps) {
            if (step.from() == directory.dataFormat()) {
                step.change().apply(directory, storage);
                storage.commit();
                directory.setDataFormat(step.to());
            }
        }
        if (directory.dataFormat() != oldFormat) {
            notices.accept("migrated " + directory.path() + " from format " + oldFormat + " to format "
                    + directory.dataFormat() + "; earlier releases of the labs can no longer open it");
        }
    }
}
