// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.DBFactory;

/**
 * Loads the native LevelDB without leaving a temporary file behind. By itself, leveldbjni unpacks its library anew for
 * each process, and removes it only at an orderly exit.
 */
final class NativeLibrary {
    private static final String FOLDER_PROPERTY = "library.leveldbjni.path";
    private static final String PREFIX = "multiraft-leveldb-";
    private static final Pattern FOLDER_NAME = Pattern.compile(PREFIX + "(\\d{1,18})-\\d+");

    private static boolean wasUnpacked;

    private NativeLibrary() {}

    /**
     * The factory of the native LevelDB.
     *
     * @throws LinkageError if its library cannot be loaded
     */
    static synchronized DBFactory load() {
        if (wasUnpacked || System.getProperty(FOLDER_PROPERTY) != null) {
            return JniDBFactory.factory;
        }
        wasUnpacked = true;
        File folder;
        try {
            Path created =
                    Files.createTempDirectory(PREFIX + ProcessHandle.current().pid() + "-");
            folder = created.toFile();
        } catch (IOException e) {
            return JniDBFactory.factory; // leveldbjni tries other places, and reports if none works
        }
        System.setProperty(FOLDER_PROPERTY, folder.getPath());
        try {
            return JniDBFactory.factory;
        } finally {
            System.clearProperty(FOLDER_PROPERTY);
            remove(folder);
            removeFoldersOfEndedProcesses(folder.getParentFile());
        }
    }

    /**
     * Whether the native LevelDB would find {@code folder}. It gets the real path in JNI's modified UTF-8, which differs
     * from UTF-8 beyond U+FFFF, and from other encodings of file names beyond ASCII.
     */
    static boolean canOpen(Path folder) throws IOException {
        int highest = "UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding")) ? 0xffff : 0x7f;
        return folder.toRealPath().toString().codePoints().allMatch(character -> character <= highest);
    }

    /** Windows cannot remove a library that is loaded, so there the next process does it. */
    private static void removeFoldersOfEndedProcesses(File parent) {
        for (File folder : filesIn(parent)) {
            Matcher name = FOLDER_NAME.matcher(folder.getName());
            if (name.matches()
                    && !Files.isSymbolicLink(folder.toPath())
                    && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
                remove(folder);
            }
        }
    }

    private static void remove(File folder) {
        for (File file : filesIn(folder)) {
            file.delete();
        }
        folder.delete();
    }

    private static File[] filesIn(File folder) {
        File[] files = folder.listFiles();
        return files == null ? new File[0] : files;
    }
}
