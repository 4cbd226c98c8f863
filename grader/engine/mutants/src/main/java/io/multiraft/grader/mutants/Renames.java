// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.files.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table of renamed identifiers, one per line: {@code Type.member newName}, {@code Type NewType}, or just
 * {@code old new}. Types may be qualified; text after {@code #} is a comment.
 */
public final class Renames {
    private record Rename(List<String> owners, String oldName, String newName) {
        /** The identifier as a path, for example {@code /lab1/RaftNode}. */
        String path() {
            return Stream.concat(owners.stream(), Stream.of(oldName)).collect(Collectors.joining("/", "/", ""));
        }

        /** Whether the identifier has no owner in the table, or its owner is a type that {@code source} mentions. */
        boolean canOccurIn(String source) {
            if (owners.isEmpty()) {
                return true;
            }
            String owner = owners.getLast();
            return Character.isUpperCase(owner.charAt(0))
                    && Pattern.compile("\\b" + owner + "\\b").matcher(source).find();
        }
    }

    private final List<Rename> renames = new ArrayList<>();

    private Renames() {}

    /** An empty table. */
    public static Renames none() {
        return new Renames();
    }

    /**
     * Reads the table in {@code file}.
     *
     * @throws IllegalArgumentException if a line is not a rename
     */
    public static Renames read(Path file) {
        Renames table = new Renames();
        List<String> lines = TextFile.read(file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).replaceAll("#.*", "").strip();
            if (!line.isEmpty()) {
                String[] names = line.split("\\s+", -1);
                if (names.length != 2) {
                    throw new IllegalArgumentException(file + ", line " + (i + 1)
                            + ": expected an old and a new name, for example \"Type.member newName\", not \"" + line
                            + "\"");
                }
                List<String> path = List.of(names[0].split("\\.", -1));
                int last = path.size() - 1;
                table.renames.add(new Rename(path.subList(0, last), path.get(last), names[1]));
            }
        }
        return table;
    }

    /**
     * The new name for {@code name} in a file; empty if the table has no new name for it, or several. Renames of
     * members of {@code type} take precedence.
     *
     * @param type the type that the file declares
     * @param source the text of the file: members of types that it does not mention are ignored
     */
    Optional<String> find(String type, String source, String name) {
        Set<String> ofType = new HashSet<>();
        Set<String> ofOthers = new HashSet<>();
        for (Rename rename : renames) {
            if (rename.oldName().equals(name)) {
                if (rename.owners().contains(type)) {
                    ofType.add(rename.newName());
                } else if (rename.canOccurIn(source)) {
                    ofOthers.add(rename.newName());
                }
            }
        }
        Set<String> found = ofType.isEmpty() ? ofOthers : ofType;
        return found.size() == 1 ? Optional.of(found.iterator().next()) : Optional.empty();
    }

    boolean hasOldName(String name) {
        return renames.stream().anyMatch(rename -> rename.oldName().equals(name));
    }

    /** The new path of the file {@code path}, if the table renames the type that the file declares. */
    Optional<String> findFile(String path) {
        for (Rename rename : renames) {
            if (("/" + path).endsWith(rename.path() + ".java")) {
                return Optional.of(path.substring(0, path.lastIndexOf('/') + 1) + rename.newName() + ".java");
            }
        }
        return Optional.empty();
    }
}
