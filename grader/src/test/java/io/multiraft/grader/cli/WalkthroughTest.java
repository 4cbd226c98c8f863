// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.cluster.LocalCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes every command in {@code docs/walkthrough.md} and compares its output with the page. */
@Tag("release")
class WalkthroughTest {
    private static final Path PAGE = Path.of(System.getProperty("lab.home"), "docs/walkthrough.md");
    private static final Pattern BLOCK = Pattern.compile("```(sh|text)\n(.*?)```\n", Pattern.DOTALL);
    private static final Pattern PORT = Pattern.compile("127\\.0\\.0\\.1:(\\d+)");

    /** Printed after the commands of each block. */
    private static final String END_OF_BLOCK = "@@ end of a block";

    @TempDir
    private Path folder;

    private Process shell;

    private record Example(String commands, String expected) {}

    @AfterEach
    void endEverything() {
        if (shell != null) {
            List<ProcessHandle> all = Stream.concat(shell.descendants(), Stream.of(shell.toHandle()))
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void everyCommandPrintsTheOutputShownOnThePage() throws IOException, InterruptedException {
        List<Example> examples = examples(withFreePorts(Files.readString(PAGE)));
        assertThat(examples).hasSizeGreaterThan(8);
        writeLauncher();
        Path script = folder.resolve("walk.sh");
        Files.writeString(script, script(examples));
        Path errors = folder.resolve("errors.txt");
        shell = new ProcessBuilder("bash", script.toString())
                .directory(folder.toFile())
                .redirectError(errors.toFile())
                .start();
        String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int exit = shell.waitFor();

        List<String> parts = List.of(printed.split(END_OF_BLOCK + "\n", -1));
        SoftAssertions all = new SoftAssertions();
        for (int i = 0; i < examples.size(); i++) {
            all.assertThat(i < parts.size() ? parts.get(i) : "(not reached)")
                    .as(examples.get(i).commands())
                    .isEqualTo(examples.get(i).expected());
        }
        all.assertThat(exit)
                .as("exit code; %s%n%s", Files.readString(errors), logs())
                .isZero();
        all.assertAll();
    }

    /** Replaces the ports on the page by free ones. */
    private static String withFreePorts(String page) {
        Map<String, String> ports = new LinkedHashMap<>();
        Matcher matcher = PORT.matcher(page);
        while (matcher.find()) {
            ports.put(matcher.group(1), "");
        }
        List<Integer> free = new ArrayList<>(LocalCluster.freePorts(ports.size()));
        ports.replaceAll((port, placeholder) -> Integer.toString(free.remove(0)));
        return PORT.matcher(page).replaceAll(found -> "127.0.0.1:" + ports.get(found.group(1)));
    }

    private static List<Example> examples(String page) {
        List<Example> examples = new ArrayList<>();
        Matcher block = BLOCK.matcher(page);
        while (block.find()) {
            if (block.group(1).equals("sh")) {
                examples.add(new Example(block.group(2), ""));
            } else {
                Example last = examples.removeLast();
                examples.add(new Example(last.commands(), block.group(2)));
            }
        }
        return examples;
    }

    private static String script(List<Example> examples) {
        return examples.stream()
                .map(example -> example.commands() + "echo '" + END_OF_BLOCK + "'\n")
                .collect(Collectors.joining());
    }

    /** Writes a stand-in for {@code ./lab} into the temporary folder. It runs the classes that Maven has compiled. */
    private void writeLauncher() throws IOException {
        Path launcher = folder.resolve("lab");
        Files.writeString(launcher, """
            #!/bin/sh
            exec %s "$@"
            """.formatted(
                LabProcess.command().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "))));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
    }

    private String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(Files.createDirectories(folder.resolve(".lab/walk")))) {
            for (Path log : files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                all.append(log.getFileName()).append('\n').append(Files.readString(log));
            }
        }
        return all.toString();
    }
}
