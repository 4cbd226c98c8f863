// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** A file that the grader has written does not have the expected content any more. */
public final class DamagedFileException extends UncheckedIOException {
    private final transient Path file;

    DamagedFileException(Path file, IOException cause) {
        super(cause);
        this.file = file;
    }

    /** The damaged file. */
    public Path file() {
        return file;
    }
}
