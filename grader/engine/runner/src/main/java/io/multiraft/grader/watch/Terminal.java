// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.console.Console;
import io.multiraft.grader.console.WindowsConsole;
import java.io.IOException;
import java.util.List;

/** The terminal in which the program runs. It shows one screen at a time. */
interface Terminal extends AutoCloseable {
    /** The width of a terminal that does not tell its own. */
    int USUAL_COLUMNS = 80;

    /**
     * Prepares the terminal; {@link #close} restores it, and so does the end of the process.
     *
     * @throws IllegalArgumentException if standard input is not a terminal
     */
    static Terminal open() {
        Terminal terminal = Console.IS_WINDOWS ? onWindows() : UnixTerminal.open();
        Runtime.getRuntime().addShutdownHook(new Thread(terminal::close, "restore-terminal"));
        return terminal;
    }

    /** Some terminals, such as that of Git Bash, look like pipes to a program. */
    private static Terminal onWindows() {
        return WindowsConsole.input()
                .flatMap(input -> WindowsConsole.output().<Terminal>map(output -> new WindowsTerminal(input, output)))
                .orElseGet(() -> new PlainTerminal(System.out));
    }

    /** Waits for a key and returns it; -1 at the end of the input. */
    static int readKey() {
        try {
            return System.in.read();
        } catch (IOException e) {
            return -1;
        }
    }

    /** Number of columns of the terminal. The user can resize it at any time. */
    int columns();

    /** Replaces the content of the screen. */
    void show(List<String> lines);

    /** Restores the terminal. May be called again, from any thread. */
    @Override
    void close();
}
