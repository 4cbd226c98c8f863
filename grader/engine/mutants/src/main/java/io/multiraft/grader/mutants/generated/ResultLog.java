// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.generated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The results so far, so that a run can be interrupted and shared by several computers. Each run appends to a file of
 * its own, and reads those of all runs with the same sources and options.
 */
final class ResultLog {
    private final Map<String, MutationResult> results = new ConcurrentHashMap<>();
    private final Path file;

    /**
     * Opens the log in {@code folder}.
     *
     * @param name stands for everything on which the results depend
     */
    ResultLog(Path folder, String name) {
        FileAccess.runUnchecked(() -> Files.createDirectories(folder));
        FileAccess.list(folder).stream()
                .filter(each -> each.getFileName().toString().startsWith(name + "."))
                .flatMap(each -> FileAccess.read(each).lines())
                .filter(line -> line.endsWith("}")) // an interruption can cut the last line
                .map(line -> Json.parse(line, MutationResult.class))
                .forEach(result -> results.put(result.id(), result));
        this.file = folder.resolve(name + "." + UUID.randomUUID() + ".jsonl");
    }

    /** A hash of the main code of all modules in the repository {@code home}. It is the same on every computer. */
    static String hashOfSources(Path home) {
        Hasher hasher = Hashing.sha256().newHasher();
        Path grader = home.resolve("grader");
        Stream.concat(Stream.of(home, grader), FileAccess.list(grader).stream()) // the folders that can have modules
                .filter(Files::isDirectory)
                .flatMap(folder -> FileAccess.list(folder).stream())
                .map(module -> module.resolve("src/main"))
                .filter(Files::isDirectory)
                .flatMap(sources -> FileAccess.filesIn(sources).stream())
                .map(source -> FileAccess.relativePath(home, source))
                .sorted()
                .forEach(source -> hasher.putBytes(FileAccess.readBytes(home.resolve(source))));
        return hasher.hash().toString().substring(0, 12);
    }

    /** The result of the mutation {@code id}, if it is known. */
    Optional<MutationResult> find(String id) {
        return Optional.ofNullable(results.get(id));
    }

    /** Stores {@code result} and returns it. */
    synchronized MutationResult add(MutationResult result) {
        FileAccess.runUnchecked(() -> Files.writeString(file, Json.toSingleLine(result) + "\n", UTF_8, CREATE, APPEND));
        results.put(result.id(), result);
        return result;
    }
}
