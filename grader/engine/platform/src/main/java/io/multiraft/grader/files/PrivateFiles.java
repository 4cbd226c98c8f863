// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.Set;

/** Keeps other users of the machine away from grades and secrets. On Windows, the user's profile has to do this. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Takes all permissions from the group and from others. Only the owner of {@code path} can do this. */
    public static void restrict(Path path) {
        Set<PosixFilePermission> permissions = permissionsOf(path);
        if (permissions.removeIf(permission -> !permission.name().startsWith("OWNER"))) {
            try {
                Files.setPosixFilePermissions(path, permissions);
            } catch (IOException e) {
                // the file is somebody else's, or its file system has fixed permissions, as on a USB stick
            }
        }
    }

    /** The permissions of {@code path}; none if it does not exist, or if its file system has no such permissions. */
    public static Set<PosixFilePermission> permissionsOf(Path path) {
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        return view == null || !Files.exists(path)
                ? new HashSet<>()
                : FileAccess.unchecked(view::readAttributes).permissions();
    }

    /** Writes a file that only its owner can read. A device or a pipe keeps its permissions. */
    public static void write(Path file, byte[] content) {
        if (!Files.exists(file)) {
            FileAccess.write(file, "");
        }
        if (Files.isRegularFile(file)) {
            restrict(file);
        }
        FileAccess.write(file, content);
    }
}
