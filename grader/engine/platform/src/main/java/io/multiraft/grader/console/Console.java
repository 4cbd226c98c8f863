// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import io.multiraft.grader.files.FileAccess;
import java.io.BufferedOutputStream;
import java.io.BufferedWriter;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.commons.io.output.WriterOutputStream;

/**
 * The standard streams. Commands write UTF-8 to them, and files and pipes receive exactly these bytes. A terminal
 * receives the same characters in the form that it understands.
 */
public final class Console {
    /** Whether this process runs on Windows. */
    public static final boolean IS_WINDOWS = File.separatorChar == '\\';

    /** A system without a locale claims to use ASCII. */
    private static final List<String> UTF_8_OR_UNKNOWN = List.of("UTF-8", "ANSI_X3.4-1968", "US-ASCII");

    private Console() {}

    /** Replaces the standard streams of this process. */
    public static void install() {
        System.setOut(stream(FileDescriptor.out, WindowsConsole.OUTPUT));
        System.setErr(stream(FileDescriptor.err, WindowsConsole.ERROR));
        if (IS_WINDOWS) {
            WindowsConsole.input().ifPresent(console -> System.setIn(console.typedText()));
        }
        if (!understandsEscapeCodes()) {
            System.setProperty("picocli.ansi", "false");
        }
    }

    private static PrintStream stream(FileDescriptor file, int windowsStream) {
        OutputStream target = new FileOutputStream(file);
        if (IS_WINDOWS && Kernel32.LIBRARY.isPresent()) {
            target = WindowsConsole.of(windowsStream)
                    .map(console -> inUtf8(console.writer()))
                    .orElse(target);
        } else if (!UTF_8_OR_UNKNOWN.contains(System.getProperty("native.encoding")) && isTerminal()) {
            target = inUtf8(new OutputStreamWriter(target, System.console().charset()));
        }
        return new PrintStream(new BufferedOutputStream(target), true, StandardCharsets.UTF_8);
    }

    private static OutputStream inUtf8(Writer terminal) {
        return FileAccess.unchecked(() -> WriterOutputStream.builder()
                .setWriter(terminal)
                .setCharset(StandardCharsets.UTF_8)
                .get());
    }

    /** Whether a person sees standard output while it is written. */
    @SuppressWarnings("SystemConsoleNull") // from Java 25, there is again no console if the output is redirected
    public static boolean isTerminal() {
        if (IS_WINDOWS && Kernel32.LIBRARY.isPresent()) {
            return WindowsConsole.output().isPresent();
        }
        java.io.Console console = System.console();
        return console != null && console.isTerminal();
    }

    /** Whether escape codes may be written, if the output {@link #isTerminal is a terminal}. */
    public static boolean understandsEscapeCodes() {
        return !IS_WINDOWS && !"dumb".equals(System.getenv("TERM"));
    }

    /** Spells the commands in {@code message} so that the user's shell accepts them: cmd.exe rejects {@code ./lab}. */
    public static String forShell(String message) {
        return IS_WINDOWS && isTerminal() ? message.replace("./lab ", ".\\lab ") : message;
    }

    /** A writer for messages, which spells commands {@link #forShell for the user's shell}. */
    public static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8)), true) {
            @Override
            public void write(String text) {
                super.write(forShell(text));
            }
        };
    }
}
