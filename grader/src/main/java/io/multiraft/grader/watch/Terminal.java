// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The terminal in which the program runs. It shows one screen and returns each key without waiting for the end of a
 * line. The command {@code stty}, which every Unix system has, changes the settings of the terminal.
 */
final class Terminal implements AutoCloseable {
    private static final String ENTER_SCREEN = "\u001b[?1049h\u001b[?25l"; // alternate screen, hidden cursor
    private static final String LEAVE_SCREEN = "\u001b[?25h\u001b[?1049l";

    private final String settingsBefore;
    private final PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    private final Thread restoreAtExit = new Thread(this::restore, "restore terminal");

    /**
     * Prepares the terminal; {@link #close} restores it, and so does the end of the process.
     *
     * @throws IllegalArgumentException if standard input is not a terminal
     */
    Terminal() {
        settingsBefore = stty("-g");
        Runtime.getRuntime().addShutdownHook(restoreAtExit);
        stty("-icanon", "-echo", "min", "1");
        print(ENTER_SCREEN);
    }

    private static IllegalArgumentException notATerminal() {
        return new IllegalArgumentException("watch needs a terminal; use ./lab grade in scripts");
    }

    private static String stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (process.waitFor() != 0) {
                throw notATerminal();
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void print(String text) {
        out.print(text);
        out.flush();
    }

    /** Number of columns of the terminal; 80 if it is unknown. The user can resize the terminal at any time. */
    int columns() {
        String[] rowsAndColumns = stty("size").split(" ", 2);
        int columns = rowsAndColumns.length == 2 ? Integer.parseInt(rowsAndColumns[1]) : 0;
        return columns == 0 ? 80 : columns;
    }

    /** Replaces the content of the screen. */
    void show(List<String> lines) {
        StringBuilder screen = new StringBuilder("\u001b[H");
        lines.forEach(line -> screen.append(line).append("\u001b[K\n"));
        print(screen.append("\u001b[J").toString());
    }

    /** Waits for a key and returns it; -1 at the end of the input. */
    static int readKey() {
        try {
            return System.in.read();
        } catch (IOException e) {
            return -1;
        }
    }

    private void restore() {
        print(LEAVE_SCREEN);
        stty(settingsBefore);
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(restoreAtExit);
        restore();
    }
}
