// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.sim.ThrowableSummary;
import java.util.List;
import org.junit.jupiter.api.Test;

class CodeUnderTestTest {
    private static StackTraceElement frame(String type, String method, int line) {
        String file = type.substring(type.lastIndexOf('.') + 1) + ".java";
        return new StackTraceElement(type, method, file, line);
    }

    private static <T extends Throwable> T thrownAt(T thrown, StackTraceElement... frames) {
        thrown.setStackTrace(frames);
        return thrown;
    }

    @Test
    void anExceptionIsDescribedWithItsCausesAndThePlacesInTheCodeUnderTest() {
        StackTraceElement handler = frame("io.multiraft.lab1.RaftNode", "appendEntries", 120);
        Exception cause = thrownAt(
                new IllegalArgumentException("negative index"),
                frame("java.util.ArrayList", "get", 5),
                frame("io.multiraft.lab1.RaftLog", "term", 41),
                handler);
        Exception thrown = thrownAt(
                new IllegalStateException("cannot append", cause), handler, frame("io.multiraft.grader.sim.X", "y", 1));
        assertThat(CodeUnderTest.description(ThrowableSummary.of(thrown)))
                .hasToString("java.lang.IllegalStateException: cannot append at"
                        + " io.multiraft.lab1.RaftNode.appendEntries(RaftNode.java:120); caused by"
                        + " java.lang.IllegalArgumentException: negative index at"
                        + " io.multiraft.lab1.RaftLog.term(RaftLog.java:41), called from RaftNode.java:120");
    }

    @Test
    void anExceptionBelongsToTheGraderOnlyIfItsStackTraceSaysSo() {
        StackTraceElement framework = frame("io.multiraft.node.port.NodeRuntime", "setTimer", 1);
        StackTraceElement isolatedCaller = frame("io.multiraft.grader.isolation.Endpoint", "execute", 1);
        StackTraceElement grader = frame("io.multiraft.grader.sim.Simulation", "run", 1);
        assertThat(CodeUnderTest.hasThrown(List.of())).isTrue();
        assertThat(CodeUnderTest.hasThrown(List.of(framework, isolatedCaller, grader)))
                .isTrue();
        assertThat(CodeUnderTest.hasThrown(List.of(grader, isolatedCaller))).isTrue();
        assertThat(CodeUnderTest.hasThrown(List.of(framework, grader))).isFalse();
    }

    @Test
    void recursiveCallsAreNamedOnce() {
        StackTraceElement recursive = frame("io.multiraft.lab1.RaftNode", "retry", 7);
        List<StackTraceElement> frames = List.of(
                recursive,
                recursive,
                new StackTraceElement("io.multiraft.lab1.RaftNode$Entry", "equals", null, -1),
                frame("io.multiraft.lab1.RaftNode", "start", 3));
        assertThat(CodeUnderTest.place(frames))
                .hasToString(" at io.multiraft.lab1.RaftNode.retry(RaftNode.java:7), called from RaftNode.java:3");
    }
}
