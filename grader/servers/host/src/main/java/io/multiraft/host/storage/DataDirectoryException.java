// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.nio.file.Path;

/** A data directory cannot be used. The message is a single line for the user. No committed data was changed. */
public final class DataDirectoryException extends Exception {
    DataDirectoryException(Path directory, String problem) {
        super("data directory " + directory + " " + problem);
    }

    DataDirectoryException(Path directory, String problem, Throwable cause) {
        super("data directory " + directory + " " + problem, cause);
    }
}
