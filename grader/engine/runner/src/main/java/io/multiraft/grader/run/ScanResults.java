// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.BytecodeScanner;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Results of the {@link BytecodeScanner} for the classes under test. The scan happens in the parent process, which
 * never runs these classes.
 */
final class ScanResults {
    private final Map<CompiledPackage, BytecodeScanner.Findings> findings = new ConcurrentHashMap<>();

    private Stream<BytecodeScanner.Findings> findings(CompiledLayers classes) {
        return classes.layers().values().stream()
                .distinct()
                .map(layer -> findings.computeIfAbsent(layer, BytecodeScanner::scan));
    }

    /** Why {@code classes} must not be run; empty if they may be run. */
    Optional<Text> reasonNotRun(CompiledLayers classes) {
        return findings(classes).flatMap(each -> each.refusal().stream()).findFirst();
    }

    /**
     * Returns a failure that names the place in the code if the scan has found that {@code classes} are not
     * deterministic. It replaces a success, and a failure that only says that two runs differ. Other outcomes are
     * returned unchanged.
     */
    RunOutcome checkDeterminism(CompiledLayers classes, RunOutcome outcome) {
        Optional<Text> nondeterminism = nondeterminism(classes);
        boolean runsDiffer =
                outcome instanceof RunOutcome.FailedOutsideRun && outcome.property() == Property.DETERMINISM;
        if (nondeterminism.isEmpty() || !(outcome.hasPassed() || runsDiffer)) {
            return outcome;
        }
        return new RunOutcome.FailedOutsideRun(outcome.totals(), Property.DETERMINISM, nondeterminism.get());
    }

    /** Names a place where {@code classes} are not deterministic; empty if the scan has found none. */
    Optional<Text> nondeterminism(CompiledLayers classes) {
        return BytecodeScanner.Findings.summary(findings(classes)
                .flatMap(each -> each.nondeterministicUses().stream())
                .toList());
    }

    /**
     * Lists the calls in {@code classes} that may have ended the process, as a suffix {@code ": …"} for a message;
     * empty if there are none.
     */
    Text possibleExits(CompiledLayers classes) {
        List<Text> exits =
                findings(classes).flatMap(each -> each.exitCalls().stream()).toList();
        return exits.isEmpty() ? Text.EMPTY : Text.of("run.possible-exits", Text.list(exits));
    }

    /**
     * Whether a process with {@code classes} has ended for a reason other than their code: it has not filled its heap, and
     * they have no call that ends a process. Java may have been killed, or may have got no memory from the system.
     */
    boolean isFailureOfMachine(CompiledLayers classes, int exitCode) {
        return exitCode != 0
                && exitCode != Worker.EXIT_OUT_OF_MEMORY
                && possibleExits(classes).isEmpty();
    }
}
