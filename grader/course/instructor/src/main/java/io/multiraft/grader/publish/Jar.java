// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.publish;

import com.google.common.collect.Maps;
import io.multiraft.grader.files.ZipArchives;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The content of a jar.
 *
 * @param entries content of each file by its path in the jar
 */
public record Jar(SortedMap<String, byte[]> entries) {
    /** The earliest time that a jar can store. All entries have it, so that the same content gives the same jar. */
    private static final LocalDateTime TIME = LocalDateTime.of(1980, 1, 1, 0, 0);

    /** Reads a jar, or any other zip archive. */
    static Jar of(byte[] archive) {
        SortedMap<String, byte[]> entries = new TreeMap<>();
        try (ZipInputStream jar = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                if (!entry.isDirectory()) {
                    entries.put(entry.getName(), jar.readAllBytes());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Jar(entries);
    }

    /** Whether the path of an entry begins with {@code prefix}. */
    boolean containsPrefix(String prefix) {
        return entries.keySet().stream().anyMatch(name -> name.startsWith(prefix));
    }

    /** Returns a copy without the entries whose path {@code isOmitted} accepts. */
    Jar without(Predicate<String> isOmitted) {
        return new Jar(Maps.filterKeys(entries, name -> !isOmitted.test(name)));
    }

    /** Returns a copy in which the entry {@code name} has this content. */
    Jar with(String name, byte[] content) {
        SortedMap<String, byte[]> changed = new TreeMap<>(entries);
        changed.put(name, content);
        return new Jar(changed);
    }

    boolean hasSameEntriesAs(Jar other) {
        return entries.keySet().equals(other.entries.keySet())
                && entries.keySet().stream()
                        .allMatch(name -> Arrays.equals(entries.get(name), other.entries.get(name)));
    }

    /** The jar as a file. It also has an entry for each folder, without which JUnit finds no classes in a package. */
    byte[] toBytes() {
        SortedMap<String, byte[]> all = new TreeMap<>(entries);
        for (String name : entries.keySet()) {
            for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
                all.put(name.substring(0, slash + 1), new byte[0]);
            }
        }
        return ZipArchives.of(all, TIME);
    }
}
