// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore;

import io.multiraft.grader.run.CodeRequest;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.timeline.LiveCode;

/** Executes runs. */
public interface Player {
    /** Performs the actions of {@code run} after {@code start}, until they end or no further one is possible. */
    Position play(Start start, RunFile run);

    /** Repeats that run with probes, and returns the code of the requested event and of some before it. */
    LiveCode.Result record(Start start, RunFile run, CodeRequest code);
}
