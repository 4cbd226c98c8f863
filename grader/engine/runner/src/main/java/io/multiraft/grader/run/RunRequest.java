// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.shrink.Shrinker;
import io.multiraft.grader.sim.Schedule;
import io.multiraft.grader.timeline.OmittedEvents;
import java.util.List;

/** A request to a worker process: runs a test once or several times, on the compiled classes under test. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
public sealed interface RunRequest {

    /** The test to run. */
    TestMethod test();

    /** The compiled classes under test. */
    CompiledLayers classes();

    /**
     * Several runs.
     *
     * @param seeds the seed of each run
     */
    record Runs(TestMethod test, CompiledLayers classes, List<Long> seeds) implements RunRequest {

        /** The same request with its first run only. */
        Runs firstOnly() {
            return new Runs(test, classes, seeds.subList(0, 1));
        }
    }

    /** One run. */
    record SingleRun(TestMethod test, CompiledLayers classes, RunInput input) implements RunRequest {}

    /** One run in which the first wrong action is searched, without a trace. */
    record AnalyzedRun(TestMethod test, CompiledLayers classes, RunInput input) implements RunRequest {}

    /** One run whose trace is written to {@code traceFile}. Fields are read from event {@code fieldsFromEvent} on. */
    record TracedRun(
            TestMethod test,
            CompiledLayers classes,
            RunInput input,
            String traceFile,
            long fieldsFromEvent,
            CodeRequest code,
            OmittedEvents omitted)
            implements RunRequest {
        /** A run of which all events are recorded. */
        public TracedRun(
                TestMethod test,
                CompiledLayers classes,
                RunInput input,
                String traceFile,
                long fieldsFromEvent,
                CodeRequest code) {
            this(test, classes, input, traceFile, fieldsFromEvent, code, OmittedEvents.NONE);
        }

        /** A run in which no lines are recorded. */
        public TracedRun(
                TestMethod test, CompiledLayers classes, RunInput input, String traceFile, long fieldsFromEvent) {
            this(test, classes, input, traceFile, fieldsFromEvent, CodeRequest.NONE);
        }

        /** A run in which no fields are read. */
        public TracedRun(TestMethod test, CompiledLayers classes, RunInput input, String traceFile) {
            this(test, classes, input, traceFile, Long.MAX_VALUE);
        }

        TracedRun as(CodeRequest.Attempt attempt) {
            return new TracedRun(test, classes, input, traceFile, fieldsFromEvent, code.as(attempt), omitted);
        }
    }

    /** A search for the smallest schedule that violates the same {@code property} as {@code schedule}. */
    record Shrinking(
            TestMethod test,
            CompiledLayers classes,
            Schedule schedule,
            Property property,
            long failedAtMicros,
            Shrinker.Limits limits)
            implements RunRequest {}
}
