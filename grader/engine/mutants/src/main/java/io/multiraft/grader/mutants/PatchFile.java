// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.unifieddiff.UnifiedDiff;
import com.github.difflib.unifieddiff.UnifiedDiffFile;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A patch of the reference. The file consists of header lines {@code key: value} and a unified diff with paths relative
 * to the repository.
 *
 * @param description the bug of a mutant, or what a variant does differently
 * @param expected properties whose violation kills a mutant; empty for a variant
 * @param source origin of the bug, for example a section of the Raft paper, or an issue in the form {@code
 *     repository#number}; may be empty
 * @param step step of the changed code; may be empty
 * @param rules the rules of the handouts that a mutant breaks, for example {@code 1A.9}; may be empty
 * @param changes changes of each file
 */
public record PatchFile(
        String description,
        Set<Property> expected,
        String source,
        String step,
        List<String> rules,
        List<UnifiedDiffFile> changes) {

    /** Purpose of a patch. */
    public enum Kind {
        /** Adds a bug, which the tests must detect. */
        MUTANT,
        /** Implements the same behaviour differently; all tests must pass. */
        VARIANT
    }

    private static final Pattern SEPARATORS = Pattern.compile("[\\s,]+");
    private static final Pattern HEADER_LINE = Pattern.compile("(bug|variant|expected|source|step|rules):(.*)");

    /**
     * Reads a patch from {@code file}.
     *
     * @throws BadPatchException if the file is not a valid patch of this kind
     */
    public static PatchFile read(Path file, Kind kind) throws BadPatchException {
        List<String> lines;
        try {
            lines = TextFile.read(file).lines().toList();
        } catch (TextFile.UnreadableException e) {
            throw new BadPatchException("cannot be read as text: " + e.getMessage());
        }
        int diffStart = UnifiedDiffParser.diffStart(lines);
        Map<String, String> header = parseHeader(lines.subList(0, diffStart));
        UnifiedDiff diff = UnifiedDiffParser.parse(lines, diffStart);
        if (diff.getFiles().isEmpty()) {
            throw new BadPatchException("contains no diff");
        }
        return new PatchFile(
                kind == Kind.MUTANT ? required(header, "bug") : header.getOrDefault("variant", ""),
                kind == Kind.MUTANT ? properties(required(header, "expected")) : EnumSet.noneOf(Property.class),
                header.getOrDefault("source", ""),
                header.getOrDefault("step", ""),
                SEPARATORS
                        .splitAsStream(header.getOrDefault("rules", ""))
                        .filter(rule -> !rule.isEmpty())
                        .toList(),
                diff.getFiles());
    }

    private static Map<String, String> parseHeader(List<String> lines) throws BadPatchException {
        Map<String, String> header = new HashMap<>();
        for (String line : lines) {
            Matcher entry = HEADER_LINE.matcher(line);
            if (entry.matches() && header.put(entry.group(1), entry.group(2).strip()) != null) {
                throw new BadPatchException("has two header lines \"" + entry.group(1) + ":\"");
            }
        }
        return header;
    }

    private static String required(Map<String, String> header, String key) throws BadPatchException {
        String value = header.getOrDefault(key, "");
        if (value.isEmpty()) {
            throw new BadPatchException("has no header line \"" + key + ":\" before the diff");
        }
        return value;
    }

    private static Set<Property> properties(String names) throws BadPatchException {
        Set<Property> properties = EnumSet.noneOf(Property.class);
        for (String name : SEPARATORS.splitAsStream(names).toList()) {
            try {
                properties.add(Property.valueOf(name));
            } catch (IllegalArgumentException e) {
                throw new BadPatchException("expects " + name + ", which is not a property");
            }
        }
        return properties;
    }
}
