// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.WString;
import com.sun.jna.win32.StdCallLibrary;
import java.util.Optional;

/** The functions of Windows that Java does not offer. A position on the screen is an int: {@code row << 16 | column}. */
interface Kernel32 extends StdCallLibrary {
    /** Empty if native code cannot be loaded, for example because a policy forbids it in the temporary folder. */
    Optional<Kernel32> LIBRARY = load();

    private static Optional<Kernel32> load() {
        try {
            return Optional.of(Native.load("kernel32", Kernel32.class));
        } catch (LinkageError e) {
            return Optional.empty();
        }
    }

    WString GetCommandLineW();

    short GetUserDefaultUILanguage();

    Pointer GetStdHandle(int stream);

    boolean GetConsoleMode(Pointer console, int[] mode);

    boolean SetConsoleMode(Pointer console, int mode);

    boolean ReadConsoleW(Pointer input, char[] text, int length, int[] read, Pointer control);

    boolean WriteConsoleW(Pointer screen, char[] text, int length, int[] written, Pointer reserved);

    Pointer CreateConsoleScreenBuffer(int access, int sharing, Pointer security, int flags, Pointer reserved);

    boolean SetConsoleActiveScreenBuffer(Pointer screen);

    boolean GetConsoleScreenBufferInfo(Pointer screen, short[] info);

    boolean SetConsoleCursorPosition(Pointer screen, int position);

    boolean FillConsoleOutputCharacterW(Pointer screen, char character, int length, int position, int[] written);
}
