// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.console.Console;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Opens pages in the user's browser. */
public final class DesktopBrowser {
    /** Programs that open a file on Linux, macOS and the Windows Subsystem for Linux. */
    private static final List<String> OPENERS = List.of("xdg-open", "open", "wslview");

    private static final long OPENER_TIMEOUT_SECONDS = 5;

    private DesktopBrowser() {}

    /** Opens the page at {@code address}. Returns false if this is impossible on this computer. */
    public static boolean open(String address) {
        if (Console.IS_WINDOWS) { // Windows does not decode all characters in the address of a file
            String file =
                    address.startsWith("file:") ? Path.of(URI.create(address)).toString() : address;
            return open(List.of("rundll32", "url.dll,FileProtocolHandler", file));
        }
        return OPENERS.stream().anyMatch(opener -> open(List.of(opener, address)));
    }

    /** Runs {@code command}. Returns false if its program does not exist or reports a failure. */
    private static boolean open(List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return !process.waitFor(OPENER_TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
