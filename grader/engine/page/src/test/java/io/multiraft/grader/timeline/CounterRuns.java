// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.code.GivenCode;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.harness.ProtocolText;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import io.multiraft.grader.load.ProbedCode;
import io.multiraft.grader.load.ShownSource;
import io.multiraft.grader.load.SourceTree;
import io.multiraft.grader.probe.CallRecorder;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Recorded runs of a student's node with unusual code, whose file has tabs and the line ends of Windows. */
final class CounterRuns {
    static final String SOURCE =
            FileAccess.resource(CounterRuns.class, "Counter.txt").replace("\n", "\r\n");

    private final Implementations code;

    /** Compiles {@code source}, and edits the file afterwards. */
    CounterRuns(Path home, String source) {
        Path file = SourceTree.ofStudent(home, Layer.RAFT).folder().resolve("Counter.java");
        FileAccess.write(file, source);
        code = new Implementations(
                new LayerCompiler(home).compile(ImplementationChoice.all("mine"), List.of(Layer.RAFT)));
        FileAccess.write(file, "// edited");
    }

    /** The number of the first line that contains {@code text}. */
    static int lineOf(String text) {
        return (int) SOURCE.substring(0, SOURCE.indexOf(text) + 1).lines().count();
    }

    /** The calls of the event in which the node runs {@code method}. */
    Recording record(String method) {
        ProbedCode probed = ProbedCode.of(code, ShownSource.STUDENT);
        CallRecorder calls = new CallRecorder(probed.table(), /* stopsLoops= */ true);
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
        return calls.during(() -> {
            Address node = new Address("n1");
            simulation.addNode(node, report -> probed.implementations().warmUp());
            calls.start(List.of());
            simulation.submit(node, method, ByteString.EMPTY, result -> {});
            return calls.take();
        });
    }

    /** Starts the node, and lets it call the methods with these names, each in an event of its own. */
    Timeline run(String... methods) {
        return run(Optional.empty(), methods);
    }

    /** The same for a test that then finds that the node has not acted. */
    Timeline runUntilStuck(String... methods) {
        return run(Optional.of(new Violation(Property.LIVENESS, "nothing has happened")), methods);
    }

    private Timeline run(Optional<Throwable> verdict, String... methods) {
        ProbedCode probed = ProbedCode.of(code, ShownSource.STUDENT);
        CallRecorder calls = new CallRecorder(probed.table(), /* stopsLoops= */ true);
        TimelineRecorder recorder =
                new TimelineRecorder(line -> {}, calls, Long.MAX_VALUE, GivenCode.NONE).withVariablesFrom(0);
        Simulation simulation = new Simulation(1, NetworkModel.RELIABLE, DiskModel.FAST);
        simulation.recordTo(recorder, new ProtocolText());
        Optional<Throwable> thrown = calls.during(() -> {
            Address node = simulation
                    .addNode(
                            new Address("n1"),
                            report -> probed.implementations().warmUp())
                    .address();
            for (String method : methods) {
                simulation.after(1, () -> simulation.submit(node, method, ByteString.EMPTY, result -> {}));
            }
            return Optional.ofNullable(catchThrowable(() -> simulation.runUntil(1_000_000)));
        });
        return recorder.withCode(recorder.finish(thrown.or(() -> verdict)), Optional.empty());
    }
}
