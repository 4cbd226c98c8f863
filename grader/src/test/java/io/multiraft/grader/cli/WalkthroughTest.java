// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.FileAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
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
    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:\\d+");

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
        LabProcess.writeLauncher(folder.resolve("lab"));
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
        List<String> onPage = ADDRESS.matcher(page)
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        List<String> free = RealServers.freeAddresses(onPage.size());
        return ADDRESS.matcher(page).replaceAll(found -> free.get(onPage.indexOf(found.group())));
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

    private String logs() throws IOException {
        return FileAccess.list(Files.createDirectories(folder.resolve(".lab/walk"))).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .map(log -> log.getFileName() + "\n" + FileAccess.read(log))
                .collect(Collectors.joining());
    }
}
