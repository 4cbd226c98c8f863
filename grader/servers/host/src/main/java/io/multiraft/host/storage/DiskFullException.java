// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** There is too little free space to continue. The message is a single line for the user. No data was lost. */
public final class DiskFullException extends IOException {
    DiskFullException(Path directory, long freeBytes, long neededBytes) {
        super(String.format(
                Locale.ROOT,
                "the disk is full: %d MiB are free for %s, but at least %d MiB must stay free. No data is lost; free"
                        + " some space and start the server again",
                freeBytes >> 20,
                directory,
                neededBytes >> 20));
    }
}
