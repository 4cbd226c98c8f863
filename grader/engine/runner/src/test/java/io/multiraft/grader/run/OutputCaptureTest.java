// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OutputCaptureTest {
    private final PrintStream out =
            new PrintStream(new OutputCapture(OutputStream.nullOutputStream()), false, StandardCharsets.UTF_8);
    private final List<String> lines = new ArrayList<>();

    @Test
    void capturesLinesOfTheCallingThreadOnlyWhileCapturing() {
        out.println("before");
        captureFrom(() -> {
            out.println("one");
            out.print("two: ü\nno line break");
        });
        out.println("after");
        assertThat(lines).containsExactly("one", "two: ü", "no line break");
    }

    @Test
    void limitsNumberAndLengthOfLines() {
        captureFrom(() -> {
            out.println("x".repeat(1_000_000));
            IntStream.range(0, 100_000).forEach(out::println);
        });
        assertThat(lines).hasSize(50_001);
        assertThat(lines.get(0)).hasSize(2_001).endsWith("…");
        assertThat(lines.get(50_000)).contains("not shown");
    }

    @Test
    void linesThatAreNotKeptDoNotCount() {
        OutputCapture.capture(
                line -> line.equals("reported") && lines.add(line),
                () -> out.append("shrinking\n".repeat(60_000)).append("reported"));
        assertThat(lines).containsExactly("reported");
    }

    @Test
    void ignoresOutputOfOtherThreads() {
        captureFrom(() ->
                CompletableFuture.runAsync(() -> out.println("other thread")).join());
        assertThat(lines).isEmpty();
    }

    private void captureFrom(Runnable printing) {
        OutputCapture.capture(lines::add, () -> {
            printing.run();
            return lines;
        });
    }
}
