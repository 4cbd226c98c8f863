// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

/** The storage has failed, for example because the disk is full or returns corrupt data. The node cannot continue. */
public final class StorageException extends RuntimeException {
    /** The message consists of {@code problem} and the message of {@code cause}. */
    public StorageException(String problem, Throwable cause) {
        super(problem + ": " + cause.getMessage(), cause);
    }
}
