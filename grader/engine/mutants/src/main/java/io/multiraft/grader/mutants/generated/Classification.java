// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import io.multiraft.grader.files.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why the generated mutants of a lab that survive do so. The file has a line {@code ID CATEGORY REASON} for each; lines
 * that begin with {@code #} are comments.
 */
public record Classification(Map<String, Status> classes) {
    private static final Pattern LINE = Pattern.compile("(\\S+)\\s+(equivalent|allowed|hole)\\s+\\S.*");

    /** A result in the light of the classification. */
    public enum Status {
        KILLED,
        /** It behaves like the reference. */
        EQUIVALENT,
        /** It behaves differently, but the handout permits that. */
        ALLOWED,
        /** It breaks a rule of the handout, and no test notices. */
        HOLE,
        /** It has survived and has no class yet. */
        NEW,
        /** It is classified as correct, but was killed: either its class or a test is wrong. */
        BLAMED,
        NOT_COMPILED;

        /** Whether a maintainer must look at such a mutant. */
        public boolean needsAttention() {
            return this == NEW || this == BLAMED || this == HOLE;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Reads the classes of {@code lab}: from {@code LAB.txt} in a {@code folder}, or else from the module of the lab. */
    public static Classification read(Path home, Optional<Path> folder, String lab) {
        return read(folder.map(own -> own.resolve(lab + ".txt"))
                .orElse(home.resolve("grader/" + lab + "/src/test/survivors.txt")));
    }

    /** Reads {@code file}. If it does not exist, nothing is classified. */
    public static Classification read(Path file) {
        Map<String, Status> classes = new LinkedHashMap<>();
        List<String> lines = Files.exists(file) ? TextFile.read(file).lines().toList() : List.of();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            Matcher entry = LINE.matcher(line);
            if (!entry.matches()) {
                throw new IllegalArgumentException(
                        file + ":" + (i + 1) + ": write the id, then equivalent, allowed or hole, and then the reason");
            }
            if (classes.put(entry.group(1), Status.valueOf(entry.group(2).toUpperCase(Locale.ROOT))) != null) {
                throw new IllegalArgumentException(
                        file + ":" + (i + 1) + ": " + entry.group(1) + " has two lines; remove one");
            }
        }
        return new Classification(classes);
    }

    /** The status of the mutant with this result. */
    public Status statusOf(MutationResult result) {
        Status known = classes.getOrDefault(result.id(), Status.NEW);
        return switch (result.outcome()) {
            case NOT_COMPILED -> Status.NOT_COMPILED;
            case SURVIVED -> known;
            case KILLED -> known == Status.EQUIVALENT || known == Status.ALLOWED ? Status.BLAMED : Status.KILLED;
        };
    }
}
