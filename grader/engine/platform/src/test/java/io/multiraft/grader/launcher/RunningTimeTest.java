// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

class RunningTimeTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private Duration systemTime = Duration.ofDays(3);
    private final RunningTime clock = new RunningTime(() -> systemTime.toNanos());
    private int waits;

    /** An event that happens in the wait with this number. The process is stopped for an hour in the second wait. */
    private RunningTime.TimedWait eventInWait(int number) {
        return (timeout, unit) -> {
            waits++;
            systemTime = systemTime.plusNanos(unit.toNanos(timeout)).plusHours(waits == 2 ? 1 : 0);
            return waits == number;
        };
    }

    @Test
    void aSuspensionDoesNotUseUpALimit() throws InterruptedException {
        assertThat(clock.await(eventInWait(500), LIMIT)).isTrue();
    }

    @Test
    void theLimitStillAppliesAfterASuspension() throws InterruptedException {
        assertThat(clock.await(eventInWait(700), LIMIT)).isFalse();
        assertThat(Duration.ofNanos(clock.nanos())).isEqualTo(LIMIT);
    }

    @Test
    @Tag("ci")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "stops the process with SIGSTOP")
    void theClockOfAStoppedProcessStandsStill() throws Exception {
        Duration pause = Duration.ofSeconds(2);
        Process process = new ProcessBuilder(JavaCommand.of(List.of(), Child.class.getName())).start();
        try (BufferedReader output = process.inputReader()) {
            assertThat(output.readLine()).isEqualTo("ready");
            String script = "kill -STOP %1$d; sleep %2$d; kill -CONT %1$d".formatted(process.pid(), pause.toSeconds());
            assertThat(new ProcessBuilder("sh", "-c", script).start().waitFor()).isZero();
            process.getOutputStream().close();

            assertThat(Duration.parse(output.readLine()))
                    .isGreaterThan(pause.minus(RunningTime.MAX_GAP.multipliedBy(2)));
        } finally {
            process.destroyForcibly();
        }
    }

    /** When its input ends, prints how much of its time has not counted. */
    static final class Child {
        private Child() {}

        public static void main(String[] args) throws IOException {
            long difference = System.nanoTime() - RunningTime.clock().nanos();
            System.out.println("ready");
            System.in.readAllBytes();
            System.out.println(
                    Duration.ofNanos(System.nanoTime() - RunningTime.clock().nanos() - difference));
        }
    }
}
