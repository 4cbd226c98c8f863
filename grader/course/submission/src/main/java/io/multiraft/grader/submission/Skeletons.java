// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.collect.Maps;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.skeleton.Skeleton;
import io.multiraft.grader.skeleton.Start;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a student's code with the skeleton in the repository {@code home}, in any language.
 */
public record Skeletons(Path home) {
    private static final Pattern DECLARED = Pattern.compile("\\b(?:class|record|enum|interface) (\\w+)");
    private static final Pattern FACTORY = Pattern.compile("implements (\\w+Factory)");

    /** Generating the skeleton from the reference takes too long to repeat it for each student. */
    private static final Map<Path, Map<String, String>> GENERATED = new ConcurrentHashMap<>();

    /** Whether each of the {@code files} of {@code lab} has the code of the skeleton or of the empty start. */
    boolean isUnchanged(String lab, Collection<byte[]> files) {
        Set<String> current = Stream.concat(filesOf(lab).values().stream(), Start.entryPoints(lab).values().stream())
                .map(Skeletons::code)
                .collect(Collectors.toSet());
        return files.stream().map(file -> code(TextFile.decode(file).text())).allMatch(current::contains);
    }

    /** Whether {@code paths} in a repository include each class of today's skeleton of {@code lab}, if that is known. */
    public boolean hasAllFiles(String lab, Set<String> paths) {
        Set<String> names = filesOf(lab).keySet();
        return !names.isEmpty()
                && names.stream()
                        .filter(name -> name.matches("\\w+\\.java"))
                        .allMatch(name -> paths.contains(StudentCode.folderOf(lab) + name));
    }

    static String code(String source) {
        return String.join("", Skeleton.codeOf(source));
    }

    /** Whether {@code code} has the files in which the skeleton asks for {@code step}, and they no longer ask for it. */
    boolean isWritten(LabStep step, StudentCode code) {
        Predicate<String> asks =
                Pattern.compile("TodoException\\(\\s*\"" + step.name()).asPredicate();
        List<byte[]> files = Maps.filterValues(filesOf(step.lab()), asks::test).keySet().stream()
                .map(name -> code.files().get(StudentCode.folderOf(step.lab()) + name))
                .toList();
        return !files.isEmpty()
                && files.stream()
                        .allMatch(file ->
                                file != null && !asks.test(TextFile.decode(file).text()));
    }

    /**
     * The files of the skeleton of {@code lab} whose absence explains the compiler's {@code errors}. Students may delete
     * others.
     */
    public List<String> missingFiles(String lab, SortedMap<String, byte[]> files, String errors) {
        String tokens = Maps.filterKeys(files, path -> path.startsWith(StudentCode.folderOf(lab))).values().stream()
                .flatMap(file -> JavaTokens.of(TextFile.decode(file).text()).stream())
                .filter(token -> !token.isComment())
                .map(JavaTokens.Token::text)
                .collect(Collectors.joining(" ", " ", " "));
        Set<String> declared =
                DECLARED.matcher(tokens).results().map(type -> type.group(1)).collect(Collectors.toSet());
        List<String> missing = new ArrayList<>();
        for (Map.Entry<String, String> file : filesOf(lab).entrySet()) {
            String type = file.getKey().replace(".java", "");
            boolean isPresent = files.containsKey(StudentCode.folderOf(lab) + file.getKey()) || declared.contains(type);
            boolean isNeeded = tokens.contains(" " + type + " ") || isMissingFactory(file.getValue(), errors);
            if (isNeeded && !isPresent) {
                missing.add(file.getKey());
            }
        }
        return missing;
    }

    /** Whether the {@code errors} name no line of a file, but a factory that {@code source} implements. */
    private static boolean isMissingFactory(String source, String errors) {
        return !errors.contains(".java:")
                && FACTORY.matcher(source).results().anyMatch(factory -> errors.contains(factory.group(1)));
    }

    /** The packages of the labs in {@code home} cannot serve, because a student's hold the solution. */
    private Map<String, String> filesOf(String lab) {
        Map<String, String> all = Files.exists(home.resolve(Skeleton.PUBLISHED))
                ? Skeleton.allFiles(home)
                : GENERATED.computeIfAbsent(home, Skeleton::allFiles);
        String folder = StudentCode.folderOf(lab);
        Map<String, String> files = new TreeMap<>();
        all.forEach((path, text) -> {
            if (path.startsWith(folder)) {
                files.put(path.substring(folder.length()), text);
            }
        });
        return files;
    }
}
