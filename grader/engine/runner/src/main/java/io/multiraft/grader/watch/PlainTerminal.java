// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.watch;

import io.multiraft.grader.text.Text;
import java.io.PrintStream;
import java.util.List;

/** A terminal that can only append lines, and that passes on keys after Enter. It prints the lines that are new. */
final class PlainTerminal implements Terminal {
    private final PrintStream out;
    private List<String> shown = List.of();

    PlainTerminal(PrintStream out) {
        this.out = out;
        out.println(Text.format("watch.plain-terminal"));
    }

    @Override
    public int columns() {
        return USUAL_COLUMNS;
    }

    @Override
    public void show(List<String> lines) {
        lines.stream().filter(line -> !shown.contains(line)).forEach(out::println);
        shown = List.copyOf(lines);
    }

    @Override
    public void close() {
        out.flush();
    }
}
