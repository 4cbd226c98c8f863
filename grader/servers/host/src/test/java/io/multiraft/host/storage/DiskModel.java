// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Knows what a process has synced in a directory, and builds what a power failure could leave of it.
 *
 * <p>A file has its synced or its current length, and each sector has its synced or its current content. A directory has
 * the names of any moment since its last sync, independently of the other directories.
 */
final class DiskModel implements AutoCloseable {
    private static final int SECTOR_BYTES = 512;

    private final Path root;

    /** By inode. An open file can still be read after its removal, and no other file gets its inode. */
    private final Map<Object, FileChannel> files = new HashMap<>();

    private final Map<Object, byte[]> syncedContent = new HashMap<>();

    /** For each directory, its listings since its last sync. A listing has the inode for each path. */
    private final Map<Path, List<Map<Path, Object>>> listings = new HashMap<>();

    DiskModel(Path root) {
        this.root = root;
    }

    /** To be called before each sync, rename and removal. */
    void observe() throws IOException {
        observe(root);
    }

    private void observe(Path folder) throws IOException {
        Map<Path, Object> listing = new TreeMap<>();
        for (Path path : MoreFiles.listFiles(folder)) {
            Object inode = inodeOf(path);
            listing.put(path, inode);
            if (Files.isDirectory(path)) {
                observe(path);
            } else if (!files.containsKey(inode)) {
                files.put(inode, FileChannel.open(path));
            }
        }
        List<Map<Path, Object>> history =
                listings.computeIfAbsent(folder, created -> new ArrayList<>(List.of(Map.of())));
        if (!history.getLast().equals(listing)) {
            history.add(listing);
        }
    }

    private static Object inodeOf(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    void sync(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            List<Map<Path, Object>> history = listings.get(path.toRealPath());
            history.subList(0, history.size() - 1).clear();
        } else {
            syncedContent.put(inodeOf(path), currentContent(inodeOf(path)));
        }
    }

    /** Another thread of the process may be writing, so the file is read until it stays the same. */
    private byte[] currentContent(Object inode) throws IOException {
        byte[] previous;
        byte[] content = null;
        do {
            previous = content;
            content = Channels.newInputStream(files.get(inode).position(0)).readAllBytes();
        } while (!Arrays.equals(previous, content));
        return content;
    }

    void writeAfterPowerFailure(Path target, Random random) throws IOException {
        write(root, target, random);
    }

    private void write(Path folder, Path target, Random random) throws IOException {
        Files.createDirectory(target);
        List<Map<Path, Object>> history = listings.get(folder);
        for (Map.Entry<Path, Object> entry :
                history.get(random.nextInt(history.size())).entrySet()) {
            Path copy = target.resolve(entry.getKey().getFileName());
            if (listings.containsKey(entry.getKey())) {
                write(entry.getKey(), copy, random);
            } else {
                Files.write(copy, remainingContent(entry.getValue(), random));
            }
        }
    }

    private byte[] remainingContent(Object inode, Random random) throws IOException {
        byte[] synced = syncedContent.getOrDefault(inode, new byte[0]);
        byte[] current = currentContent(inode);
        byte[] content = Arrays.copyOf(synced, random.nextBoolean() ? synced.length : current.length);
        double writtenShare = random.nextInt(3) / 2.0;
        int end = Math.min(content.length, current.length);
        for (int sector = 0; sector < end; sector += SECTOR_BYTES) {
            if (random.nextDouble() < writtenShare) {
                System.arraycopy(current, sector, content, sector, Math.min(SECTOR_BYTES, end - sector));
            }
        }
        return content;
    }

    @Override
    public void close() throws IOException {
        for (FileChannel file : files.values()) {
            file.close();
        }
    }
}
