// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import io.multiraft.grader.probe.SourceCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * The sources from which cached classes were compiled, so that a page shows the code that ran, whatever was edited
 * since. They are in {@code .lab/sources} and not among the classes, because folders of classes are published.
 */
final class CompiledSources {
    private final Map<String, SourceCode> files = new TreeMap<>();

    /** Reads the sources of {@code classes}. Throws an {@link UncheckedIOException} if they were not kept. */
    CompiledSources(CompiledPackage classes) {
        int lab = Integer.parseInt(classes.packageName().replaceAll("\\D", ""));
        for (Map.Entry<String, JsonNode> file :
                Json.parse(FileAccess.read(fileOf(classes)), JsonNode.class).properties()) {
            files.put(
                    file.getKey(),
                    new SourceCode(file.getKey(), file.getValue().asString(), lab, classes.belongsToReference()));
        }
    }

    private static Path fileOf(CompiledPackage classes) {
        Path folder = Path.of(classes.folder()).toAbsolutePath();
        return folder.getParent().resolveSibling("sources").resolve(folder.getFileName() + ".json");
    }

    /** Keeps the sources of {@code classes}, if {@code tree} still has the {@code hash} with which it was compiled. */
    static void keep(CompiledPackage classes, SourceTree tree, String hash) throws IOException {
        Path file = fileOf(classes);
        if (Files.exists(file)) {
            return;
        }
        Map<String, String> texts = new TreeMap<>();
        tree.texts().forEach((source, text) -> texts.put(FileAccess.relativePath(tree.root(), source), text));
        if (tree.hash().equals(hash)) {
            Path temporary = Files.createTempFile(Files.createDirectories(file.getParent()), null, null);
            FileAccess.write(temporary, Json.toSingleLine(texts));
            FileAccess.move(temporary, file);
        }
    }

    /** The file with this path. The compiler also accepts a file that is not in the folder of its package. */
    Optional<SourceCode> find(String path) {
        if (files.containsKey(path)) {
            return Optional.of(files.get(path));
        }
        String name = path.substring(path.lastIndexOf('/'));
        return files.values().stream()
                .filter(file -> file.path().endsWith(name))
                .findFirst();
    }
}
