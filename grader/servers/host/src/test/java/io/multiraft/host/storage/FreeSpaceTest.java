// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreeSpaceTest {
    @ParameterizedTest
    @CsvSource({"0, 0, 12", "2, 4, 28", "30, 4, 140", "3, 32, 204", "13, 32, 780"})
    void onlyLargeTablesNeedRoomForALargeCompaction(int tables, long mibEach, long neededMib, @TempDir Path directory)
            throws IOException {
        Path database = Files.createDirectory(directory.resolve(DataDirectory.DATABASE));
        for (int i = 0; i < tables; i++) {
            try (RandomAccessFile table =
                    new RandomAccessFile(database.resolve(i + ".sst").toFile(), "rw")) {
                table.setLength(mibEach << 20);
            }
        }

        assertThat(FreeSpace.neededFor(directory)).isEqualTo(neededMib << 20);
    }
}
