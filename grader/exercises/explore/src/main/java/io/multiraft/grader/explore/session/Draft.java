// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import io.multiraft.grader.puzzle.Answer;
import io.multiraft.grader.runfile.RunFile;
import java.util.Optional;

/**
 * Everything about a run that its page can change.
 *
 * @param count the actions after this many are undone
 * @param compared the answer that is being shown on both systems. Then {@code count} is the step that both show
 */
record Draft(OpenRun open, int count, Optional<Comparison> compared) {
    /** An answer with {@code count} actions, of which the last ones may follow the harm. */
    record Comparison(Answer answer, int count) {}

    /** A draft in which no action is undone. */
    static Draft of(OpenRun open) {
        return new Draft(open, open.run().actions().size(), Optional.empty());
    }

    /** The run with all its actions, also those that are undone. */
    RunFile run() {
        return open.run();
    }

    RunFile performed() {
        return run().first(count);
    }

    Draft at(int actions) {
        return new Draft(open, Math.max(0, Math.min(actions, run().actions().size())), compared);
    }

    /** The steps of a comparison undo nothing, so the whole answer returns when it ends. */
    Draft withoutComparison() {
        return compared.map(comparison -> new Draft(open, comparison.count(), Optional.empty()))
                .orElse(this);
    }

    /** The run without the actions that are undone. */
    OpenRun toSave() {
        return open.with(withoutComparison().performed());
    }
}
