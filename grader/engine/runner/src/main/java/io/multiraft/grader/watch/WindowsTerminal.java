// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.console.Console;
import io.multiraft.grader.console.WindowsConsole;
import java.util.List;

/** A console of Windows. The lines appear on a second screen, so that the earlier output is there again afterwards. */
final class WindowsTerminal implements Terminal {
    private final WindowsConsole screenBefore;
    private final WindowsConsole screen;
    private final Runnable restoreInput;

    WindowsTerminal(WindowsConsole input, WindowsConsole output) {
        restoreInput = input.readSingleKeys();
        screenBefore = output;
        screen = output.newScreen();
        screen.activate();
    }

    @Override
    public int columns() {
        return screen.columns() - 1; // a character in the last column would move the cursor to the next row
    }

    @Override
    public void show(List<String> lines) {
        screen.show(lines.stream().map(Console::forShell).toList());
    }

    @Override
    public void close() {
        screenBefore.activate();
        restoreInput.run();
    }
}
