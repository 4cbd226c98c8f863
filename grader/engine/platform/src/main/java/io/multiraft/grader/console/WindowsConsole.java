// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import com.sun.jna.Pointer;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * A standard stream that is a console of Windows. It is used through the console's own functions, which work with every
 * code page and need no escape codes.
 */
public final class WindowsConsole {
    static final int INPUT = -10;
    static final int OUTPUT = -11;
    static final int ERROR = -12;

    private static final int LINE_INPUT_AND_ECHO = 0x2 | 0x4;
    private static final int READ_AND_WRITE = 0xC000_0000;
    private static final int SHARED = 0x1 | 0x2;
    private static final int TEXT_MODE = 1;
    private static final int MAX_CHARACTERS = 4_096;
    private static final char CTRL_Z = 0x1A;

    private final Kernel32 windows;
    private final Pointer handle;

    private WindowsConsole(Kernel32 windows, Pointer handle) {
        this.windows = windows;
        this.handle = handle;
    }

    /** The console of a standard stream; empty if the stream is a file or a pipe, or if this is not Windows. */
    static Optional<WindowsConsole> of(int stream) {
        return Console.IS_WINDOWS
                ? Kernel32.LIBRARY
                        .map(windows -> new WindowsConsole(windows, windows.GetStdHandle(stream)))
                        .filter(console -> console.windows.GetConsoleMode(console.handle, new int[1]))
                : Optional.empty();
    }

    /** The console of standard input. */
    public static Optional<WindowsConsole> input() {
        return of(INPUT);
    }

    /** The console of standard output. */
    public static Optional<WindowsConsole> output() {
        return of(OUTPUT);
    }

    Writer writer() {
        return new StringWriter() {
            @Override
            public void flush() {
                WindowsConsole.this.write(toString());
                getBuffer().setLength(0);
            }
        };
    }

    private void write(String text) {
        for (int start = 0; start < text.length(); start += MAX_CHARACTERS) {
            char[] part = text.substring(start, Math.min(text.length(), start + MAX_CHARACTERS))
                    .toCharArray();
            windows.WriteConsoleW(handle, part, part.length, new int[1], null);
        }
    }

    /** What the user types, in UTF-8. Ctrl-Z ends it. */
    InputStream typedText() {
        return new InputStream() {
            private ByteArrayInputStream typed = new ByteArrayInputStream(new byte[0]);

            @Override
            public int read() {
                return awaitText().read();
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                return length == 0 ? 0 : awaitText().read(buffer, offset, length);
            }

            private ByteArrayInputStream awaitText() {
                char[] text = new char[MAX_CHARACTERS];
                int[] length = new int[1];
                if (typed.available() == 0
                        && windows.ReadConsoleW(handle, text, text.length, length, null)
                        && text[0] != CTRL_Z) {
                    typed = new ByteArrayInputStream(new String(text, 0, length[0]).getBytes(StandardCharsets.UTF_8));
                }
                return typed;
            }
        };
    }

    /** Lets the input return each key at once, without showing it. The result restores the earlier behaviour. */
    public Runnable readSingleKeys() {
        int[] mode = new int[1];
        windows.GetConsoleMode(handle, mode);
        windows.SetConsoleMode(handle, mode[0] & ~LINE_INPUT_AND_ECHO);
        return () -> windows.SetConsoleMode(handle, mode[0]);
    }

    /** Creates an empty screen in the same window. */
    public WindowsConsole newScreen() {
        return new WindowsConsole(
                windows, windows.CreateConsoleScreenBuffer(READ_AND_WRITE, SHARED, null, TEXT_MODE, null));
    }

    /** Lets the window show this screen. */
    public void activate() {
        windows.SetConsoleActiveScreenBuffer(handle);
    }

    /** The number of columns that the window shows. */
    public int columns() {
        return layout().visibleColumns();
    }

    /** Replaces the content of the screen. It is overwritten rather than cleared, which would flicker. */
    public void show(List<String> lines) {
        windows.SetConsoleCursorPosition(handle, 0);
        for (String line : lines) {
            write(line);
            clearAfterCursor(1);
            write("\r\n");
        }
        clearAfterCursor(layout().rows());
    }

    private void clearAfterCursor(int rows) {
        Layout now = layout();
        int length = Math.min(rows, now.rows() - now.cursorRow()) * now.columns() - now.cursorColumn();
        windows.FillConsoleOutputCharacterW(
                handle, ' ', length, now.cursorRow() << 16 | now.cursorColumn(), new int[1]);
    }

    private record Layout(int columns, int rows, int cursorColumn, int cursorRow, int visibleColumns) {}

    /** Reads a {@code CONSOLE_SCREEN_BUFFER_INFO}. */
    private Layout layout() {
        short[] info = new short[11];
        windows.GetConsoleScreenBufferInfo(handle, info);
        return new Layout(info[0], info[1], info[2], info[3], info[7] - info[5] + 1);
    }
}
