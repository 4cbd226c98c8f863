// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.explore.session;

import io.multiraft.grader.explore.Position;
import io.multiraft.grader.report.Paragraphs;
import io.multiraft.grader.report.TextReport;
import io.multiraft.grader.runfile.InvalidRunException;
import io.multiraft.grader.runfile.Line;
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
        printSteps(view);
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
            Difference difference = task.difference();
            Line action = view.actions().get(difference.step());
            out.println();
            out.println(Text.format("explore.first-difference", action.number(), action.text()));
            printSide(Text.format("explore.ui.faulty"), difference.faulty());
            printSide(Text.format("explore.ui.correct"), difference.correct());
            out.println();
            out.println(task.lesson());
        }
        return task.lesson() != null;
    }

    private void printSide(String system, List<Difference.Row> rows) {
        out.println("  " + system);
        rows.forEach(row -> out.println((row.differs() ? "      * " : "        ") + row.words()));
        if (rows.isEmpty()) {
            out.println("        " + Text.format("explore.nothing-changes"));
        }
    }

    private void printSteps(RunView view) {
        List<Position.Step> steps = view.position().steps();
        for (int i = 0; i < steps.size(); i++) {
            Line action = view.actions().get(i);
            out.println(String.format(Locale.ROOT, "%4d  %s", action.number(), action.text()));
            steps.get(i).words().forEach(effect -> out.println("        " + effect));
        }
        out.println();
    }
}
