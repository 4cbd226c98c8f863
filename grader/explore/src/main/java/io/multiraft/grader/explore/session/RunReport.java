// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import io.multiraft.grader.explore.InvalidRunException;
import io.multiraft.grader.explore.Line;
import io.multiraft.grader.explore.Position;
import io.multiraft.grader.report.Paragraphs;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** Prints a run for {@code ./lab replay}. */
public record RunReport(PrintWriter out) {
    /** Returns whether all actions were possible without a failure or, for a puzzle, whether they solve it. */
    public boolean print(RunSession session) {
        RunView view = session.view();
        if (view.position().endsWith(Position.Cause.INVALID)) {
            throw new InvalidRunException(
                    view.position().end().line(), view.position().end().facts());
        }
        RunView.Task task = view.task();
        out.println(
                task == null
                        ? view.system() + "  (" + view.code() + ")"
                        : task.name() + ": " + task.fault() + "\n" + task.goal());
        printSteps(view, 0);
        if (view.problem() != null) {
            out.println(view.problem().heading());
            view.problem().paragraphs().forEach(new Paragraphs(out, TextReport.WIDTH)::print);
            return false;
        } else if (task == null) {
            out.println(Text.format("explore.no-violation", view.actions().size()));
            return true;
        }
        out.println(task.verdict());
        if (task.lesson() != null) {
            int first = Math.max(0, task.difference());
            out.println();
            out.println(Text.format(
                    "explore.on-correct-system", view.actions().get(first).number()));
            printSteps(session.compare(true), first);
            out.println(task.lesson());
        }
        return task.lesson() != null;
    }

    private void printSteps(RunView view, int first) {
        List<Position.Step> steps = view.position().steps();
        for (int i = first; i < steps.size(); i++) {
            Line action = view.actions().get(i);
            out.println(String.format(Locale.ROOT, "%4d  %s", action.number(), action.text()));
            steps.get(i).effects().forEach(effect -> out.println("        " + effect));
        }
        out.println();
    }
}
