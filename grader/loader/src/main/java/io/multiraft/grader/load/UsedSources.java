// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Tells the files that a student's code uses from files of the skeleton that a design of their own has left unused. */
public final class UsedSources {
    private static final Pattern PUBLIC_CLASS = Pattern.compile("(?m)^public ");

    private final Map<Path, Set<Path>> usedByFolder = new HashMap<>();

    /** Whether a public class of the same package, such as a factory, refers to {@code file}, directly or indirectly. */
    public boolean contains(Path file) {
        return usedByFolder
                .computeIfAbsent(file.getParent(), UsedSources::findIn)
                .contains(file);
    }

    private static Set<Path> findIn(Path folder) {
        Map<Path, String> sources = new HashMap<>();
        Map<String, Path> unused = new HashMap<>();
        List<Path> used = new ArrayList<>();
        for (Path file : FileAccess.list(folder)) {
            String name = file.getFileName().toString();
            if (name.endsWith(".java") && Files.isRegularFile(file)) {
                sources.put(file, TextFile.decode(FileAccess.readBytes(file)).text());
                if (PUBLIC_CLASS.matcher(sources.get(file)).find()) {
                    used.add(file);
                } else {
                    unused.put(name, file);
                }
            }
        }
        for (int next = 0; next < used.size(); next++) {
            for (JavaTokens.Token token : JavaTokens.of(sources.get(used.get(next)))) {
                Optional.ofNullable(unused.remove(token.text() + ".java")).ifPresent(used::add);
            }
        }
        return Set.copyOf(used);
    }
}
