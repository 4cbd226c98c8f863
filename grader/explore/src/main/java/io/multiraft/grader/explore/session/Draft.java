// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import io.multiraft.grader.explore.RunFile;
import io.multiraft.grader.puzzle.Answer;
import java.util.Optional;

/**
 * Everything about a run that its page can change.
 *
 * @param count the actions after this many are undone
 * @param compared the answer that is being shown on both systems
 */
record Draft(OpenRun open, int count, Optional<Answer> compared) {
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
        return compared.map(answer -> new Draft(open, answer.faulty().steps().size(), Optional.empty()))
                .orElse(this);
    }

    /** The run without the actions that are undone. */
    OpenRun toSave() {
        return open.with(withoutComparison().performed());
    }
}
