// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.console.Console;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A terminal that understands escape codes. The command {@code stty} lets it return each key without waiting for the
 * end of a line.
 */
final class UnixTerminal implements Terminal {
    private static final String ENTER_SCREEN = "\u001b[?1049h\u001b[?25l"; // alternate screen, hidden cursor
    private static final String LEAVE_SCREEN = "\u001b[?25h\u001b[?1049l";

    private final String settingsBefore;
    private boolean isClosed;

    private UnixTerminal(String settingsBefore) {
        this.settingsBefore = settingsBefore;
        stty("-icanon", "-echo", "min", "1");
        print(ENTER_SCREEN);
    }

    /** Returns a {@link PlainTerminal} if {@code stty} is missing or the output does not understand escape codes. */
    static Terminal open() {
        try {
            String settings =
                    stty("-g").orElseThrow(() -> new IllegalArgumentException(Text.format("watch.needs-terminal")));
            return Console.isTerminal() && Console.understandsEscapeCodes()
                    ? new UnixTerminal(settings)
                    : new PlainTerminal(System.out);
        } catch (UncheckedIOException e) {
            return new PlainTerminal(System.out);
        }
    }

    /** The output of {@code stty}; empty if standard input is not a terminal. */
    private static Optional<String> stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return process.waitFor() == 0 ? Optional.of(output) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void print(String text) {
        System.out.print(text);
        System.out.flush();
    }

    @Override
    public int columns() {
        String[] rowsAndColumns = stty("size").orElse("").split(" ", 2);
        int columns = rowsAndColumns.length == 2 ? Integer.parseInt(rowsAndColumns[1]) : 0;
        return columns == 0 ? USUAL_COLUMNS : columns;
    }

    @Override
    public synchronized void show(List<String> lines) {
        if (!isClosed) {
            StringBuilder screen = new StringBuilder("\u001b[H");
            lines.forEach(line -> screen.append(line).append("\u001b[K\n"));
            print(screen.append("\u001b[J").toString());
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            print(LEAVE_SCREEN);
            stty(settingsBefore);
        }
    }
}
